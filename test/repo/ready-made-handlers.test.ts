/** Checks that removing a ready-made circuit does not warn about a handler, because users cannot edit it (rule C22). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { toObjectRequest } from "../../src/resources/framework/hook-requests.ts";
import { commandActionKind as kind } from "../../src/resources/scripts/command_action/command-action.ts";

const getKey = (run: string) => kind.effectKey!(toObjectRequest(kind, { run }));

test.each(["logrotate", "postgresql"])("the command handler of %s may miss a removal", (name) => {
  const text = readFileSync(join(import.meta.dirname, `../../circuits/${name}/main.circuit.hcl`), "utf8");
  const [, run] = /^ {2}handler (?:(?!^ {2}\}).)*?^ {4}command \{\s+run = "?(.*?)^ {4}\}/ms.exec(text)!;
  expect(getKey(run!)).toBeUndefined();
});

test("any other command may not", () => {
  expect(getKey("logrotate --force /etc/logrotate.conf")).toBeDefined();
});
