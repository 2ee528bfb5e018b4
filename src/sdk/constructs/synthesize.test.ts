import { Construct } from "constructs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { SourceFile } from "../../diagnostics/source.ts";
import { parseTemplate } from "../../lang/hcl/parse/parse.ts";
import type { TemplatePart } from "../../lang/hcl/syntax-tree.ts";
import {
  App,
  Circuit,
  command,
  commandAction,
  each,
  expr,
  file,
  host,
  localPath,
  Module,
  Output,
  pkg,
  Step,
  serviceAction,
  synthesize,
  Variable,
} from "./index.ts";

const run = command({ run: "true" });

function synthesizeValue(value: unknown): unknown {
  const app = new App();
  new Output(app, "it", { value });
  return (synthesize(app)["conn3x.tf.json"] as { output: { it: { value: unknown } } }).output.it.value;
}

describe("converting values to HCL", () => {
  test.each<[expected: unknown, value: () => unknown]>([
    ["echo $${HOME} %%{x}", () => "echo ${HOME} %{x}"],
    ['${"$$"}${host.name}', () => `$$${host.name}`],
    ["${host.facts.addresses[0]}", () => host.facts.addresses[0]],
    ['${host.vars["a b"][each.key]}', () => host.vars["a b"]?.[`${each.key}`]],
    ['${upper("a${host.name}")}', () => expr`upper("a\${${host.name}}")`],
    ["${(1 + 2) * (-3)}", () => expr`${expr`1 + 2`} * ${-3}`],
    ['${upper("a\\" $${b}")}', () => expr`upper(${'a" ${b}'})`],
    ['${join("\\n", ["a${b}"])}', () => expr`join("\n", ["a\${b}"])`],
    [
      { "${(host.name)}": null, "$${a}": "", for: [], null: 1 },
      () => ({ [`${host.name}`]: null, "${a}": "", for: [], null: 1, none: undefined }),
    ],
    ['{"name":"${host.name}"}', () => JSON.stringify({ name: host.name })],
    [["${1 + 2}", "a\n"], () => [expr({ raw: ["\n1 +\n2 # sum"] }), expr({ raw: ["<<E\na\nE"] })]],
    ["${path.module}/../files/a", () => localPath("files/a")],
  ])("produces %j", (expected, value) => expect(synthesizeValue(value())).toEqual(expected));

  test("preserves the literal text around an expression", async () => {
    const text = fc.string({ unit: fc.constantFrom(...'$%{}~"\\\n\r a') });
    const read = (part: TemplatePart): string => {
      if (part.kind === "literal") return part.value;
      return part.kind === "interpolation" && part.expression.kind === "template"
        ? part.expression.parts.map(read).join("")
        : "HOST";
    };
    const stays = fc.property(text, text, (before, after) => {
      const { parts, diagnostics } = parseTemplate(
        new SourceFile("", String(synthesizeValue(`${before}${host.name}${after}`))),
      );
      expect([diagnostics, parts.map(read).join("")]).toEqual([[], `${before}HOST${after}`]);
    });
    await fc.assert(stays, { seed: 1, numRuns: 300 });
  });

  test.each<[message: string, value: () => unknown]>([
    ["[it] NaN cannot be converted to an HCL value", () => Number.NaN],
    ["[it] undefined cannot be converted to an HCL value", () => expr`f(${undefined})`],
    ["[it] An instance of Buffer cannot be converted to an HCL value", () => Buffer.from("a")],
    ["[it] An expression is not valid HCL", () => expr`1 +`],
    ["[it] A JavaScript string function modified an expression", () => `${host.name}`.toUpperCase()],
    ["[it] An expr template cannot interpolate a value inside quotes", () => expr`upper("web-${host.name}")`],
    ["An expr template cannot interpolate a value inside quotes", () => expr`["${", timestamp(), "}"]`],
    ["Do the calculation in HCL", () => Number(host.port)],
  ])("fails with: %s", (message, value) => expect(() => synthesizeValue(value())).toThrow(message));
});

test("orders members by creation, names them by construct path and applies aspects once", () => {
  const visit = (node: Construct) => {
    if (Step.is(node, command)) node.settings.run = `nice ${node.settings.run}`;
  };
  const app = new App({ aspects: [{ visit }] });
  const web = new Circuit(app, "web", { hosts: { a: "10.0.0.1" } });
  const group = new Construct(web, "group");
  web.step("first", run);
  web.module("between", { source: "./base" });
  new Step(group, "last", run);
  expect(synthesize(app.prepare().prepare())).toMatchInlineSnapshot(`
    {
      "conn3x.tf.json": {},
      "main.circuit.hcl.json": {
        "circuit": {
          "web": [
            [
              {
                "hosts": {
                  "a": "10.0.0.1",
                },
              },
              {
                "step": {
                  "first": {
                    "command": {
                      "run": "nice true",
                    },
                  },
                },
              },
              {
                "module": {
                  "between": {
                    "source": "../base",
                  },
                },
              },
              {
                "step": {
                  "group_last": {
                    "command": {
                      "run": "nice true",
                    },
                  },
                },
              },
            ],
          ],
        },
      },
    }
  `);
});

test.each<[message: string, define: (web: Circuit, app: App) => unknown]>([
  ['The step "a" must be created inside a Circuit', (_, app) => new Step(app, "a", run)],
  [
    "not in a scope that Conn3x can synthesize",
    () => new Circuit(new Construct(undefined as never, ""), "a"),
  ],
  [
    "[web/a] The notify option accepts only Handler objects from the same circuit",
    (web, app) =>
      web.step("a", run, { notify: [new Circuit(app, "db").handler("h", commandAction({ run: "true" }))] }),
  ],
  [
    "[o] Cannot reference web/a from outside its circuit without specifying a host",
    (web, app) => new Output(app, "o", { value: web.step("a", run).revision }),
  ],
  [
    "[o] Cannot reference v because it is in another stack or app",
    (_, app) => new Output(app, "o", { value: new Variable(new App(), "v").value }),
  ],
  [
    '[v] The value of "default" must be a literal',
    (_, app) => new Variable(app, "v", { default: host.name }),
  ],
  ["[web] too few hosts", (web) => web.node.addValidation({ validate: () => ["too few hosts"] })],
])("rejects an invalid construct tree with: %s", (message, define) => {
  const app = new App();
  expect(() => {
    define(new Circuit(app, "web"), app);
    synthesize(app.prepare());
  }).toThrow(message);
});

/**
 * Contains type errors that the compiler must detect. It is never called, but `npm run check` fails if one of them
 * compiles.
 */
void function mistakes(web: Circuit): void {
  // @ts-expect-error unknown setting
  file({ path: "/a", contents: "" });
  // @ts-expect-error missing setting
  file({ content: "" });
  // @ts-expect-error wrong type
  file({ path: "/a", mode: 0o644 });
  // @ts-expect-error wrong type of an expression
  file({ path: host.groups });
  // @ts-expect-error computed attribute
  file({ path: "/a", sha256: "" });
  // @ts-expect-error not one of the choices
  pkg({ name: "a", state: "gone" });
  // @ts-expect-error unknown fact
  pkg({ name: host.facts.os.famly });
  // @ts-expect-error a handler kind cannot be used in a step
  web.step("a", serviceAction({ name: "a", action: "reload" }));
  // @ts-expect-error notify accepts only handlers
  web.step("a", run, { notify: [web.step("b", run)] });
  // @ts-expect-error the file kind has no "run" setting
  web.step("a", file({ path: "/a" }), { drift: { ignore: ["run"] } });
  // @ts-expect-error the file kind has no "stdout" attribute
  file({ path: web.step("a", file({ path: "/a" })).attributes.stdout });
  // @ts-expect-error unknown login setting
  new Circuit(web, "a", { hosts: { a: { address: "a", prt: 22 } } });
};

/**
 * Type-checks calls to ready-made circuits without running them. The first calls must compile, and the marked ones must
 * not.
 */
void function calls(web: Circuit, password: Variable<string>): void {
  web.module("a", { source: "conn3x//sshd" });
  web.module("a", { source: "./mine", variables: { anything: 1 } });
  web.module("a", { source: "conn3x//redis", variables: { password: password.value, port: expr`1 + 1` } });
  const { outputs } = web.module("a", {
    source: "conn3x//certificates",
    variables: { authority_host: "a", certificates: { web: {} } },
  });
  web.module("a", {
    source: "conn3x//nginx",
    variables: { sites: { a: { names: [host.name], tls: outputs.files.web! } } },
  });
  // @ts-expect-error unknown circuit
  web.module("a", { source: "conn3x//ngnix" });
  // @ts-expect-error unknown variable
  web.module("a", { source: "conn3x//redis", variables: { port: 1, memory: "1gb" } });
  // @ts-expect-error missing variables
  web.module("a", { source: "conn3x//nginx" });
  // @ts-expect-error missing variable
  web.module("a", { source: "conn3x//postgresql", variables: { port: 1 } });
  // @ts-expect-error wrong type
  new Module(web, "a", { source: "conn3x//redis", variables: { listen: "::1" } });
  // @ts-expect-error unknown attribute
  web.module("a", { source: "conn3x//nginx", variables: { sites: { a: { root: "/a", prot: 1 } } } });
  // @ts-expect-error unknown output
  file({ path: outputs.authority });
};
