import { expect, test } from "vitest";
import { SourceFile } from "../../../diagnostics/source.ts";
import { kinds } from "../../../resources/index.ts";
import { emitHcl } from "../../emit/hcl.ts";
import { compileFiles } from "../../testing/compile-files.ts";

test.for([
  ["step.app.name", "", true],
  ["step.app.uid", "", false],
  ["step.app.name", "when = host.vars.enabled", false],
] as const)(
  "an owner of %s from a step with %j is passed to an earlier step: %s",
  ([owner, more, expected]) => {
    const text = `circuit "web" {\nhosts = { h = "10.0.0.1" }
step "code" {\narchive {\npath = "/opt/app"\nsource = "app.tgz"\n}\n}
step "app" {\n${more}\nuser {\nname = "app"\n}\n}
step "etc" {\ndirectory {\npath = "/etc/app"\n}\n}
step "conf" {\nfile {\npath = "\${step.etc.path}/conf"\ncontent = ""\n}\n}
step "own" {\ndirectory {\npath = "/opt/app"\nowner = ${owner}\nrecurse = true\n}\n}\n}\n`;
    const compiled = compileFiles([new SourceFile("main.circuit.hcl", text)], { directory: ".", kinds });
    expect(compiled.diagnostics).toEqual([]);
    expect(emitHcl(compiled).get("main.circuit.tf")!.includes("later_edits")).toBe(expected);
  },
);
