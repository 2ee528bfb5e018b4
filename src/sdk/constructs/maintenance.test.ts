import { expect, test } from "vitest";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { printExpression } from "../../lang/hcl/print/print.ts";
import { findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { kinds } from "../../resources/index.ts";
import { App, Circuit, commandAction, file, host, synthesize, waitForAction } from "./index.ts";

test("compiles a maintenance block with its actions in order, and watches only the listed step", () => {
  const app = new App();
  const shop = new Circuit(app, "shop", { hosts: { web1: "10.0.1.5" } });
  shop.step("motd", file({ path: "/etc/motd", content: "" }));
  const unit = shop.step("unit", file({ path: "/etc/shop.conf", content: "" }));
  const balancer = shop.maintenance("balancer", { watch: [unit] });
  const run_on = { address: "10.0.1.2" };
  balancer.before("mute", commandAction({ run: "mute" }));
  balancer.before("drain", commandAction({ run: `drain ${host.name}` }), { run_on });
  balancer.after("healthy", waitForAction({ port: 8080 }));
  balancer.after("enable", commandAction({ run: `enable ${host.name}` }), { run_on });
  const files = Object.entries(synthesize(app)).map(
    ([name, json]) => new SourceFile(name, JSON.stringify(json)),
  );
  const { diagnostics, circuits, resources } = compileFiles(files, { directory: ".", kinds });
  expect(diagnostics).toEqual([]);
  expect(circuits[0]!.sequence.slice(2)).toEqual([
    "conn3x_command_action.shop__balancer__drain",
    "conn3x_command_action.shop__balancer__mute",
    "conn3x_wait_for_action.shop__balancer__healthy",
    "conn3x_command_action.shop__balancer__enable",
    "conn3x_maintenance_action.shop__balancer",
  ]);
  const drain = resources.find(({ name }) => name === "shop__balancer__drain")!;
  expect(printExpression(findAttribute(drain.body, "triggers")!.expression)).toBe(
    "[conn3x_file.shop__unit[each.key].revision]",
  );
});
