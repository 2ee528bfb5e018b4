import { expect, test } from "vitest";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { kinds } from "../../resources/index.ts";
import { App, Circuit, file, host, Output, synthesize } from "./index.ts";

test("compiles a circuit's local values and the facts of another circuit's hosts", () => {
  const app = new App();
  const db = new Circuit(app, "db", { hosts: { db1: "10.0.2.5" } });
  const web = new Circuit(app, "web", { hosts: { web1: "10.0.1.5" } });
  const url = web.local("url", `${host.name}@${db.hosts.db1?.facts.fqdn}`);
  web.step("config", file({ path: "/etc/app.conf", content: url }));
  new Output(app, "address", { value: db.hosts.db1?.address });
  const files = Object.entries(synthesize(app)).map(
    ([name, json]) => new SourceFile(name, JSON.stringify(json)),
  );
  const { diagnostics, resources } = compileFiles(files, { directory: ".", kinds });
  expect(diagnostics).toEqual([]);
  expect(resources.map(({ address }) => address)).toEqual([
    "conn3x_facts.db__facts",
    "conn3x_file.web__config",
  ]);
});
