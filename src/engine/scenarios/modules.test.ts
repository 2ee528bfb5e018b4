/** Tests modules: instances, variables and outputs, dependencies, targeting and moves. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { parseTestConfiguration } from "../testing/configuration.ts";
import { summarizeActions, type TestEngine, testEngine } from "../testing/engine.ts";

let engine: TestEngine;
beforeEach(() => {
  engine = testEngine();
});
afterEach(() => engine.remove());

const withConfiguration = (text: string, modules: Readonly<Record<string, string>>) => ({
  configuration: parseTestConfiguration(text, modules),
});

/** A module that writes two files on each of its hosts. */
const files = `
variable "hosts" {
  type    = set(string)
  default = ["h1"]
}
variable "path" {
  type = string
}
variable "text" {
  type     = string
  default  = "usual"
  nullable = false
}
resource "test_file" "web__a" {
  for_each = var.hosts
  path     = var.path
  content  = var.text
  ssh = {
    address = each.key
  }
}
resource "test_file" "web__b" {
  for_each   = var.hosts
  path       = "\${var.path}.b"
  content    = "after"
  depends_on = [test_file.web__a]
  ssh = {
    address = each.key
  }
}
output "revisions" {
  value = { for host, file in test_file.web__a : host => file.revision }
}
output "path" {
  value = var.path
}
`;

const plan = async (text: string, modules: Readonly<Record<string, string>>) =>
  summarizeActions(await engine.plan("", withConfiguration(text, modules)));

describe("module instances", () => {
  test.each([
    ["a single instance by default", "", ["module.m."]],
    [
      "one instance per for_each key",
      'for_each = { x = 1, "y.z" = 2 }',
      ['module.m["x"].', 'module.m["y.z"].'],
    ],
    ["numbered instances with count", "count = 2", ["module.m[0].", "module.m[1]."]],
    ["no instances with count = 0", "count = 0", []],
  ])("plans %s", async (_, meta, prefixes) => {
    const text = `module "m" {\n source = "./files"\n ${meta}\n path = "/x"\n}`;
    const expected = prefixes.flatMap((prefix) => [
      [`${prefix}test_file.web__a["h1"]`, "create create"],
      [`${prefix}test_file.web__b["h1"]`, "create create"],
    ]);
    // Give each instance its own path, because two instances must not manage the same file.
    const own = text.replace(
      '"/x"',
      meta === "" ? '"/x"' : meta.startsWith("count") ? '"/x${count.index}"' : '"/x${each.key}"',
    );
    expect(await plan(own, { "./files": files })).toEqual(Object.fromEntries(expected));
  });

  test("plans the instances of nested modules", async () => {
    const outer =
      'module "inner" {\n source = "./files"\n for_each = toset(["k"])\n path = "/${each.key}"\n}';
    expect(
      Object.keys(
        await plan('module "outer" {\n source = "./outer"\n count = 1\n}', {
          "./outer": outer,
          "./files": files,
        }),
      ),
    ).toEqual([
      'module.outer[0].module.inner["k"].test_file.web__a["h1"]',
      'module.outer[0].module.inner["k"].test_file.web__b["h1"]',
    ]);
  });

  test("rejects a for_each that depends on a resource", async () => {
    const text = `${file("r")}\nmodule "m" {\n source = "./files"\n for_each = toset([test_file.r.revision])\n path = "/x"\n}`;
    expect(await engine.problems("", withConfiguration(text, { "./files": files }))).toEqual([
      'Instances of module "m" depend on a resource: The embedded engine must evaluate a module\'s count or for_each before it plans any resource. Compute the value from variables and local values only, or use -engine=tofu.',
    ]);
  });
});

const file = (name: string, more = "") =>
  `resource "test_file" "${name}" {\n path = "/${name}"\n content = "x"\n ${more}\n ssh = {\n address = "h1"\n }\n}\n`;

describe("module variables and outputs", () => {
  test("passes values between modules and uses defaults for unset variables", async () => {
    const text = `
module "first" {
  source = "./files"
  path   = "/first"
  text   = null
}
module "second" {
  source = "./files"
  path   = "/second"
  text   = "of \${module.first.path}: \${module.first.revisions["h1"]}"
}
output "all" { value = module.second }
`;
    await engine.apply("", withConfiguration(text, { "./files": files }));
    expect(engine.hosts.files.get("h1:/first")).toBe("usual");
    expect(engine.hosts.files.get("h1:/second")).toMatch(/^of \/first: \w+$/);
    expect(Object.keys(engine.state().outputs.all!.value as object)).toEqual(["path", "revisions"]);
    expect(await plan(text, { "./files": files })).toEqual({
      'module.first.test_file.web__a["h1"]': "none",
      'module.first.test_file.web__b["h1"]': "none",
      'module.second.test_file.web__a["h1"]': "none",
      'module.second.test_file.web__b["h1"]': "none",
    });
  });

  test.each([
    [
      "a value of the wrong type",
      'text = "x"\n hosts = 5',
      'Invalid value for variable "hosts": The value from module "m" is not valid: set of string required, but have number.\nIn module.m.',
    ],
    [
      "null for a non-nullable variable",
      "text = null",
      'Variable "text" must not be null: The variable is declared with nullable = false. Set it to a value other than null.\nIn module.m.',
    ],
  ])("rejects %s", async (_, setting, problem) => {
    const text = `module "m" {\n source = "./files"\n ${setting}\n path = "/x"\n}`;
    const strict = files.replace('  default  = "usual"\n', "");
    expect(await engine.problems("", withConfiguration(text, { "./files": strict }))).toEqual([problem]);
  });

  test("validates a variable in each module instance, even if it is unused", async () => {
    const checked = `variable "n" {
  validation {
    condition     = var.n < 2
    error_message = "Not \${var.n}."
  }
}`;
    const text = 'module "m" {\n source = "./checked"\n for_each = { a = 1, b = 2 }\n n = each.value\n}';
    expect(await engine.problems("", withConfiguration(text, { "./checked": checked }))).toEqual([
      'Validation failed for variable "n": Not 2.\nIn module.m["b"].',
    ]);
  });

  test("plans a module whose validated variable depends on a resource", async () => {
    const text = `module "first" {
      source = "./m"
      given  = "x"
    }
    module "second" {
      source = "./m"
      given  = module.first.out
    }`;
    const module = `variable "given" {
      validation {
        condition     = var.given != "q" && var.given != "r"
        error_message = "is \${var.given}"
      }
    }
    resource "test_file" "one" {
      path    = "/\${var.given}"
      content = var.given
      ssh = {
        address = "h1"
      }
    }
    output "out" {
      value = test_file.one.revision
    }`;
    const planned = await engine.plan("", withConfiguration(text, { "./m": module }));
    expect(summarizeActions(planned)).toEqual({
      "module.first.test_file.one": "create create",
      "module.second.test_file.one": "create create",
    });
  });

  test("keeps values sensitive when they pass through a module", async () => {
    const inner = `variable "s" { sensitive = true }
output "out" { value = "<\${var.s}>" }
output "length" { value = nonsensitive(length(var.s)) }`;
    const text = `module "m" {\n source = "./inner"\n s = "t0ps3cret"\n}
output "shown" { value = module.m.out }`;
    expect(await engine.problems("", withConfiguration(text, { "./inner": inner }))).toEqual([
      expect.stringMatching(/^Output "shown" refers to sensitive values/),
    ]);
    const fine = text.replace('"shown" { value = module.m.out }', '"shown" {\n value = module.m.length\n}');
    expect((await engine.plan("", withConfiguration(fine, { "./inner": inner }))).outputs).toMatchObject([
      { name: "shown", sensitive: false },
    ]);
  });

  test("sets path.module to the module's directory", async () => {
    const where = 'output "where" { value = "${path.module} ${path.root}" }';
    const outer =
      'module "in" {\n source = "../b"\n}\noutput "both" { value = [path.module, module.in.where] }';
    const text = 'module "a" {\n source = "./a"\n}\noutput "o" { value = module.a.both }';
    await engine.apply("", withConfiguration(text, { "./a": outer, "../b": where }));
    expect(engine.state().outputs.o!.value).toEqual(["a", "b ."]);
  });

  test.each([
    ["an undeclared output", "module.m.nothing", 'Reference to undeclared module.m output "nothing"'],
    ["a module instance that does not exist", 'module.k["z"].path', "Unknown instance of module.k"],
  ])("rejects a reference to %s", async (_, expression, problem) => {
    const text = `module "m" {\n source = "./files"\n path = "/m"\n}
module "k" {\n source = "./files"\n for_each = toset(["y"])\n path = "/k"\n}
output "o" { value = ${expression} }`;
    const problems = await engine.problems("", withConfiguration(text, { "./files": files }));
    expect(problems).toEqual([expect.stringContaining(problem)]);
  });
});

describe("dependencies", () => {
  const chain = `
module "a" {
  source = "./files"
  count  = 2
  path   = "/a\${count.index}"
}
${file("r", 'secret = module.a[1].revisions["h1"]')}
module "b" {
  source     = "./files"
  path       = "/b"
  depends_on = [test_file.r]
}
`;

  test("are stored without module keys and followed through outputs and module calls", async () => {
    await engine.apply("", withConfiguration(chain, { "./files": files }));
    const stored = engine
      .state()
      .resources.map(({ module = "", name, instances }) => [
        `${module}.${name}`,
        instances[0]!.dependencies ?? [],
      ]);
    expect(Object.fromEntries(stored)).toEqual({
      "module.a[0].web__a": [],
      "module.a[0].web__b": ["module.a.test_file.web__a"],
      "module.a[1].web__a": [],
      "module.a[1].web__b": ["module.a.test_file.web__a"],
      ".r": ["module.a.test_file.web__a"],
      "module.b.web__a": ["module.a.test_file.web__a", "test_file.r"],
      "module.b.web__b": ["module.a.test_file.web__a", "module.b.test_file.web__a", "test_file.r"],
    });
  });

  test("determine the order of creates and deletions", async () => {
    await engine.apply("", withConfiguration(chain, { "./files": files }));
    const place = (entry: string) => engine.hosts.log.indexOf(entry);
    expect(place("write h1:/a1")).toBeLessThan(place("write h1:/r"));
    expect(place("write h1:/r")).toBeLessThan(place("write h1:/b"));
    await engine.apply("", { ...withConfiguration("", {}) });
    expect(place("remove h1:/b.b")).toBeLessThan(place("remove h1:/b"));
    expect(place("remove h1:/b")).toBeLessThan(place("remove h1:/r"));
    expect(place("remove h1:/r")).toBeLessThan(place("remove h1:/a1"));
    expect(place("remove h1:/b.b")).toBeGreaterThan(-1);
    expect(engine.state().resources).toEqual([]);
  });

  test("are reported as the reason for a triggered action", async () => {
    const text = `
module "a" {
  source = "./files"
  path   = "/a"
  text   = "TEXT"
}
resource "test_action" "run" {
  name     = "run"
  triggers = [module.a.revisions]
  ssh = {
    address = "h1"
  }
}`;
    await engine.apply("", withConfiguration(text, { "./files": files }));
    const { changes } = await engine.plan(
      "",
      withConfiguration(text.replace("TEXT", "other"), { "./files": files }),
    );
    const action = changes.find(({ address }) => address === "test_action.run");
    expect(action?.decision.reasons).toMatchObject([
      { kind: "triggers", dependencies: ['module.a.test_file.web__a["h1"]'] },
    ]);
  });

  test("are rejected if they form a cycle through modules", async () => {
    const pass = 'variable "in" {}\noutput "out" { value = var.in }';
    const text = `module "a" {\n source = "./pass"\n in = module.b.out\n}
module "b" {\n source = "./pass"\n in = module.a.out\n}`;
    expect(await engine.problems("", withConfiguration(text, { "./pass": pass }))).toEqual([
      expect.stringContaining("Dependency cycle between values: "),
    ]);
    const each = `module "a" {\n source = "./pass"\n in = 1\n for_each = module.b.out\n}
module "b" {\n source = "./pass"\n in = 1\n for_each = module.a.out\n}`;
    expect(await engine.problems("", withConfiguration(each, { "./pass": pass }))).toContainEqual(
      expect.stringContaining("Dependency cycle between modules"),
    );
  });
});

describe("a failure", () => {
  test("blocks later steps only in the same module instance and on the same host", async () => {
    const text = `module "m" {\n source = "./files"\n for_each = toset(["x", "y"])\n hosts = ["h1", "h2"]\n path = "/\${each.key}"\n}`;
    engine.hosts.failing.set("h1:/x", "wholly");
    const { failed, notDone } = await engine.apply("", withConfiguration(text, { "./files": files }));
    expect(failed.map(({ address }) => address)).toEqual(['module.m["x"].test_file.web__a["h1"]']);
    expect(notDone).toEqual(['module.m["x"].test_file.web__b["h1"]']);
  });
});

describe("targeting in modules", () => {
  const text = `module "m" {\n source = "./files"\n for_each = toset(["x", "y"])\n path = "/\${each.key}"\n}\n${file("r")}`;
  const [xa, xb, ya, yb] = ["x", "y"].flatMap((key) =>
    ["a", "b"].map((name) => `module.m["${key}"].test_file.web__${name}["h1"]`),
  );
  test.each([
    [{ target: ["module.m"] }, [xa, xb, ya, yb]],
    [{ target: ['module.m["x"]'] }, [xa, xb]],
    [{ target: ['module.m["x"].test_file.web__b'] }, [xa, xb]],
    [{ target: ['module.m["y"].test_file.web__a["h1"]'] }, [ya]],
    [{ target: ["module.m.test_file.web__a"] }, [xa, ya]],
    [{ circuit: ["web"] }, [xa, xb, ya, yb]],
    [{ circuit: ['module.m["y"].web'] }, [ya, yb]],
    [{ step: ["a"] }, [xa, ya]],
  ])("plans only the instances that %o selects", async (selection, expected) => {
    const { changes } = await engine.plan("", {
      ...withConfiguration(text, { "./files": files }),
      ...selection,
    });
    expect(changes.map(({ address }) => address).sort()).toEqual([...expected].sort());
  });

  test("destroys the targeted instances and their dependents", async () => {
    await engine.apply("", withConfiguration(text, { "./files": files }));
    const options = { ...withConfiguration(text, { "./files": files }), mode: "destroy" as const };
    const addresses = async (target: string) => {
      const { changes } = await engine.plan("", { ...options, target: [target] });
      return changes.map(({ address }) => address);
    };
    expect(await addresses('module.m["x"].test_file.web__a')).toEqual([xb, xa]);
    expect(await addresses('module.m["y"].test_file.web__b')).toEqual([yb]);
  });

  test("replaces a requested instance inside a module", async () => {
    await engine.apply("", withConfiguration(text, { "./files": files }));
    const actions = summarizeActions(
      await engine.plan("", { ...withConfiguration(text, { "./files": files }), replace: [ya!] }),
    );
    expect(actions[ya!]).toBe("replace requested");
  });
});

describe("moved and removed blocks with modules", () => {
  const call = (name: string, meta = "", path = "/x") =>
    `module "${name}" {\n source = "./files"\n ${meta}\n path = "${path}"\n}\n`;
  const move = (from: string, to: string) => `moved {\n from = ${from}\n to = ${to}\n}\n`;
  const each = 'for_each = toset(["k"])';

  test.each([
    ["a module", call("a"), call("b") + move("module.a", "module.b")],
    ["a module with all of its instances", call("a", each), call("b", each) + move("module.a", "module.b")],
    ["a module to an instance key", call("a"), call("a", each) + move("module.a", 'module.a["k"]')],
    ["a module from an instance key", call("a", each), call("b") + move('module.a["k"]', "module.b")],
    [
      "a module through two moved blocks",
      call("a"),
      call("c") + move("module.b", "module.c") + move("module.a", "module.b"),
    ],
  ])("moves %s without changing the hosts", async (_, before, after) => {
    await engine.apply("", withConfiguration(before, { "./files": files }));
    const moved = await engine.plan("", withConfiguration(after, { "./files": files }));
    expect(moved.changes.map(({ decision, movedFrom }) => [decision.action, movedFrom?.slice(0, 8)])).toEqual(
      [
        ["none", "module.a"],
        ["none", "module.a"],
      ],
    );
    await engine.apply("", withConfiguration(after, { "./files": files }));
    expect(engine.hosts.log).toEqual([]);
    const again = await engine.plan("", withConfiguration(after, { "./files": files }));
    expect(again.changes.map(({ decision, movedFrom }) => [decision.action, movedFrom])).toEqual([
      ["none", undefined],
      ["none", undefined],
    ]);
  });

  test("moves a resource into, within and out of a module", async () => {
    await engine.apply("", withConfiguration(file("in"), {}));
    const inside = { "./one": file("in") };
    const text = `module "m" {\n source = "./one"\n}\n${move("test_file.in", "module.m.test_file.in")}`;
    expect(await plan(text, inside)).toEqual({ "module.m.test_file.in": "none" });
    await engine.apply("", withConfiguration(text, inside));
    const renamed = { "./one": file("in").replace('"in"', '"new"') + move("test_file.in", "test_file.new") };
    const same = 'module "m" {\n source = "./one"\n}\n';
    expect(await plan(same, renamed)).toEqual({ "module.m.test_file.new": "none" });
    await engine.apply("", withConfiguration(same, renamed));
    expect(
      await plan(file("in").replace('"in"', '"out"') + move("module.m.test_file.new", "test_file.out"), {}),
    ).toEqual({
      "test_file.out": "none",
    });
  });

  test.each([
    ["count is added to a module", call("a"), call("a", "count = 1")],
    ["count is removed from a module", call("a", "count = 2", "/x${count.index}"), call("a", "", "/x0")],
    ["count is added to a resource", file("r"), file("r", "count = 1")],
    ["count is removed from a resource", file("r", "count = 1"), file("r")],
  ])("moves instances automatically when %s", async (_, before, after) => {
    await engine.apply("", withConfiguration(before, { "./files": files }));
    const { changes } = await engine.plan("", withConfiguration(after, { "./files": files }));
    const staying = changes.filter(({ decision }) => decision.action !== "delete");
    expect(staying.map(({ decision, movedFrom }) => [decision.action, movedFrom !== undefined])).toEqual(
      staying.map(() => ["none", true]),
    );
    expect(staying.length).toBeGreaterThan(0);
    await engine.apply("", withConfiguration(after, { "./files": files }));
    expect(engine.hosts.log.filter((entry) => entry.startsWith("write"))).toEqual([]);
  });

  test("does not move instances if count stays in place", async () => {
    await engine.apply(
      "",
      withConfiguration(file("r", "count = 2").replace('"/r"', '"/r${count.index}"'), {}),
    );
    const actions = await plan(file("r", "count = 2").replace('"/r"', '"/r${count.index}"'), {});
    expect(actions).toEqual({ "test_file.r[0]": "none", "test_file.r[1]": "none" });
  });

  test("rejects a move from a module to a resource", async () => {
    await engine.apply("", withConfiguration(call("a"), { "./files": files }));
    const text = move("module.a", "test_file.x");
    expect(await engine.problems("", withConfiguration(text, {}))).toEqual([
      expect.stringContaining("Cannot move between a module and a resource"),
    ]);
  });

  test.each(["module.a", "module.a.test_file.web__a", 'module.a["k"].test_file.web__a["h1"]'])(
    "keeps the objects on the host when a removed block names %s",
    async (from) => {
      await engine.apply("", withConfiguration(call("a", each), { "./files": files }));
      const text = `removed {\n from = ${from}\n lifecycle {\n destroy = false\n }\n}`;
      await engine.apply("", withConfiguration(text, {}));
      expect(engine.hosts.files.has("h1:/x")).toBe(true);
      expect(engine.hosts.files.has("h1:/x.b")).toBe(from === "module.a");
      expect(engine.state().resources).toEqual([]);
    },
  );
});

test("records the module of each resource in the state", async () => {
  const text = 'module "m" {\n source = "./files"\n for_each = toset(["x"])\n path = "/x"\n}';
  await engine.apply("", withConfiguration(text, { "./files": files }));
  expect(engine.state().resources.map(({ module, name }) => [module, name])).toEqual([
    ['module.m["x"]', "web__a"],
    ['module.m["x"]', "web__b"],
  ]);
});
