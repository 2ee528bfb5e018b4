/**
 * Enforces the layers of the source tree. All rules cover type imports too. `CONTRIBUTING.md` lists the layers.
 */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");

/**
 * The layers from the bottom up, each with the layers that it may import. A name is a path in `src`, except for `provider`.
 * A file belongs to the longest name that is a prefix of its path, so `engine` does not include `engine/external`.
 */
const layers = parseTable({
  values: "",
  "values/schema": "values",
  "platform/network": "",
  diagnostics: "values platform/network",
  "platform/files": "",
  "platform/v8": "platform/files",
  "platform/process": "values diagnostics platform/files",
  "platform/http": "",
  "platform/certificates.ts": "",
  "platform/grpc": "diagnostics platform/files",
  "lang/regexp": "",
  "lang/hcl": "values diagnostics",
  "lang/eval": "values diagnostics platform/files platform/network lang/regexp lang/hcl",
  "lang/jinja": "values diagnostics platform/files platform/network lang/regexp",
  secrets: "values diagnostics platform/files platform/process lang/regexp lang/hcl values/schema",
  "host/rollout": "",
  "host/shell": "values platform/network",
  "host/ssh": "values diagnostics platform/files platform/v8 platform/process lang/regexp host/shell",
  "secrets/vault": "values diagnostics platform/files platform/process platform/http secrets",
  "host/demo": "diagnostics platform/files platform/process host/shell host/ssh",
  "host/ansible": "values diagnostics platform/files platform/process host/shell host/ssh",
  "host/login": "values values/schema diagnostics host/shell host/ssh",
  "host/inventory":
    "values diagnostics platform/files platform/process secrets lang/jinja host/ssh host/login",
  model: "values",
  revision: "model values values/schema diagnostics",
  resources:
    "model values values/schema diagnostics platform/network lang/regexp host/shell host/login revision platform/certificates.ts",
  compiler:
    "values values/schema diagnostics platform/files lang/hcl lang/eval secrets lang/jinja host/login host/inventory host/rollout revision resources",
  core: `model values values/schema diagnostics platform/files platform/http lang/regexp secrets host/shell host/ssh host/login revision
    resources platform/process secrets/vault host/inventory host/ansible platform/certificates.ts`,
  survey: "model values lang/regexp host/shell host/ssh resources core platform/certificates.ts",
  "survey/report": "values diagnostics platform/files survey",
  "survey/list": "values host/ssh core survey",
  plugins: `model values values/schema diagnostics platform/files platform/process platform/grpc host/shell host/login
    revision resources`,
  provider: `values values/schema diagnostics platform/files platform/v8 platform/process platform/grpc host/ssh host/login
    host/inventory host/rollout revision core survey/list plugins`,
  engine: `values values/schema diagnostics platform/files platform/v8 platform/http platform/process lang/regexp lang/hcl lang/eval
    lang/jinja secrets host/ssh host/login host/inventory host/rollout secrets/vault revision compiler core survey survey/report`,
  "engine/json":
    "values values/schema diagnostics platform/files lang/hcl lang/eval revision resources compiler core engine",
  "engine/history":
    "values diagnostics platform/files platform/process lang/hcl host/ssh revision compiler core engine engine/json survey/report",
  "fleet/storage/drivers": "values diagnostics compiler engine",
  "fleet/shard-engine":
    "values values/schema diagnostics host/ssh revision compiler core engine survey/report",
  "engine/external": `values values/schema diagnostics platform/files platform/v8 platform/process platform/grpc
    lang/eval host/ssh host/login host/rollout revision compiler core provider engine engine/json survey/report`,
  analyzers: `values values/schema diagnostics platform/files platform/process platform/grpc revision resources compiler core
    plugins engine engine/json`,
  fleet: `values values/schema diagnostics platform/files platform/v8 platform/process platform/http lang/hcl lang/eval secrets
    lang/regexp host/ssh host/login host/rollout revision compiler core engine fleet/storage/drivers fleet/shard-engine engine/history survey/report`,
  migrate: `values values/schema diagnostics platform/files platform/process lang/regexp lang/hcl lang/eval lang/jinja host/shell
    host/inventory resources compiler`,
  "test-runner": `values values/schema diagnostics platform/files platform/process lang/hcl lang/eval host/shell host/ssh host/login
    revision resources compiler core engine engine/json analyzers`,
  scan: "values diagnostics lang/regexp lang/hcl secrets resources compiler analyzers survey",
  "sdk/kind": "resources",
  "sdk/api":
    "diagnostics host/ssh revision resources compiler core plugins engine engine/history analyzers fleet",
  "sdk/constructs": "values diagnostics platform/files platform/process lang/hcl compiler",
  "sdk/testing": "values values/schema diagnostics host/ssh revision resources core host/demo",
  "sdk/conformance": `values values/schema diagnostics platform/grpc host/shell host/ssh host/login resources core
    plugins sdk/kind sdk/testing`,
  cli: `values values/schema diagnostics platform/files platform/http platform/v8 platform/process lang/hcl lang/eval host/shell host/ssh
    secrets host/login host/inventory host/rollout revision resources compiler core plugins provider engine engine/json
    fleet/shard-engine engine/history analyzers fleet migrate test-runner survey survey/report scan host/demo sdk/conformance`,
});

/** Other layers import these only through their `index.ts`. */
const layersWithIndex = [
  "compiler",
  "core",
  "engine",
  "engine/json",
  "engine/history",
  "fleet/shard-engine",
  "fleet",
  "host/login",
  "host/ssh",
  "secrets",
  "lang/jinja",
  "survey",
];

/** The only import against the order of the layers. The function that selects an engine must be able to create each one. */
const engineSelection = {
  file: "src/engine/select-engine.ts",
  target: "src/engine/external/external-engine.ts",
};

/** The folders of the embedded engine, each with the other folders that it may import. */
const engineStages: Readonly<Record<string, readonly string[]>> = {
  graph: [],
  state: [],
  evaluate: ["graph", "state"],
  encryption: ["state", "evaluate"],
  select: ["state", "evaluate"],
  maintenance: [],
  rollout: ["evaluate", "maintenance"],
  plan: ["graph", "state", "evaluate", "encryption", "select", "maintenance", "rollout"],
  apply: ["state", "evaluate", "maintenance", "rollout", "plan"],
  procedure: ["state", "evaluate", "maintenance", "plan", "apply"],
  saved: ["state", "evaluate", "select", "plan"],
  inspect: ["graph", "state", "evaluate", "encryption", "select", "rollout", "plan", "apply"],
  embedded: "graph state evaluate encryption select maintenance plan apply procedure saved inspect".split(
    " ",
  ),
};

/** The modules directly in `src/engine` that its folders may import. They define or parse the data that passes between the stages. */
const sharedEngineModules =
  "apply-outcome engine event event-object-id event-runs-field plan run-options step-address user-reasons".split(
    " ",
  );

function parseTable(table: Readonly<Record<string, string>>): ReadonlyMap<string, readonly string[]> {
  return new Map(Object.entries(table).map(([layer, allowed]) => [layer, allowed.match(/\S+/g) ?? []]));
}

/** Folders named `testing` hold test helpers, except for `src/sdk/testing`, which is published. */
const isTestCode = (file: string): boolean => /\.test(-helper|-d)?\.ts$|(?<!^src\/sdk)\/testing\//.test(file);

/** The text of every production source file, by its path from the repository root. */
const texts = new Map(
  ["src", "provider"]
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((name) =>
        join(folder, name),
      ),
    )
    .filter((file) => file.endsWith(".ts") && !isTestCode(file))
    .map((file) => [file, readFileSync(join(root, file), "utf8")]),
);
const sources = [...texts.keys()];
const read = (file: string): string => texts.get(file)!;

interface Import {
  /** Both paths are relative to the repository root. */
  readonly file: string;
  readonly target: string;
  /** Whether it is an `import()` expression. */
  readonly isDynamic: boolean;
}

const importPattern =
  /^\s*(?:import|export)\b[^"';]*?\bfrom\s+"(\.[^"]+)"|^import "(\.[^"]+)"|\bimport\(\s*"(\.[^"]+)"/gm;

/** All relative imports and re-exports. */
const imports: readonly Import[] = sources.flatMap((file) =>
  [...read(file).matchAll(importPattern)].map(([, named, bare, dynamic]) => ({
    file,
    target: join(dirname(file), named ?? bare ?? dynamic!),
    isDynamic: dynamic !== undefined,
  })),
);

const findImports = (matches: (one: Import) => boolean): readonly string[] =>
  imports.filter(matches).map(({ file, target }) => `${file} → ${target}`);

/** Returns the layer that contains a file, or an empty string if the table has none. */
function findLayer(file: string): string {
  const folders = file.replace(/^src\//, "").split("/");
  const prefixes = folders.map((_, index) => folders.slice(0, index + 1).join("/"));
  return prefixes.findLast((name) => layers.has(name)) ?? "";
}

/** A fleet runs the stages of the embedded engine separately, so the layers in these two folders use each other's internals. */
const isInEngine = (file: string): boolean => /^src\/(engine|fleet)\//.test(file);

/** Returns the entry of `src/resources` that contains a file: a family, `framework` or `index.ts`. */
const findFamily = (file: string): string | undefined => /^src\/resources\/([^/]+)/.exec(file)?.[1];

/** Returns the names that an `index.ts` re-exports. */
const listExports = (index: string): readonly string[] =>
  [...read(index).matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, names = ""]) =>
    names
      .split(",")
      .map((name) => name.trim().replace(/^type |^.* as /, ""))
      .filter((name) => name !== ""),
  );

/** Returns at least one cycle from every group of files or folders that import each other. */
function findCycles(edges: readonly Pick<Import, "file" | "target">[]): readonly string[] {
  const targets = new Map(edges.map(({ file }) => [file, new Set<string>()]));
  for (const { file, target } of edges) targets.get(file)!.add(target);
  const finished = new Set<string>();
  const cycles: string[][] = [];
  const visit = (file: string, path: readonly string[]): void => {
    if (finished.has(file)) return;
    if (path.includes(file)) {
      cycles.push([...path.slice(path.indexOf(file)), file]);
      return;
    }
    for (const target of targets.get(file) ?? []) visit(target, [...path, file]);
    finished.add(file);
  };
  for (const file of targets.keys()) visit(file, []);
  return cycles.map((cycle) => cycle.join(" → "));
}

describe("layers", () => {
  test("every source file belongs to a layer, and every layer has files", () => {
    expect(sources.filter((file) => findLayer(file) === "")).toEqual([]);
    expect(new Set(sources.map(findLayer))).toEqual(new Set(layers.keys()));
    expect(imports.length).toBeGreaterThan(sources.length);
  });

  test("the table lets a layer import only layers that are listed before it", () => {
    const order = [...layers.keys()];
    const upwards = order.flatMap((layer, position) =>
      layers
        .get(layer)!
        .filter((other) => !order.slice(0, position).includes(other))
        .map((other) => `${layer} → ${other}`),
    );
    expect(upwards).toEqual([]);
  });

  test("every import between layers is in the table", () => {
    const forbidden = findImports(({ file, target }) => {
      const [from, to] = [findLayer(file), findLayer(target)];
      if (file === engineSelection.file && target === engineSelection.target) return false;
      // The language server shows the tables of the manual.
      if (file.startsWith("src/cli/lsp/") && target.startsWith("docs/")) return false;
      return from !== to && !layers.get(from)?.includes(to);
    });
    expect(forbidden).toEqual([]);
  });

  test("the folders of the embedded engine import each other in one direction", () => {
    const findStage = (file: string) => /^src\/engine\/(\w+)\//.exec(file)?.[1];
    const forbidden = findImports(({ file, target }) => {
      const [from, to] = [findStage(file), findStage(target)];
      if (findLayer(file) !== "engine" || findLayer(target) !== "engine") return false;
      if (from === undefined || from === to) return false;
      return to === undefined
        ? !sharedEngineModules.some((name) => target === `src/engine/${name}.ts`)
        : !engineStages[from]?.includes(to);
    });
    expect(forbidden).toEqual([]);
  });

  test("there are no import cycles", () => {
    expect(findCycles(imports)).toEqual([]);
  });

  // Folders can depend on each other although no file is part of a cycle.
  test("there are no import cycles between the folders of a kind", () => {
    const findKind = (folder: string) => /^src\/resources\/(?!framework)\w+\/\w+/.exec(folder)?.[0];
    const edges = imports
      .map(({ file, target }) => ({ file: dirname(file), target: dirname(target) }))
      .filter(({ file, target }) => file !== target && findKind(file) && findKind(file) === findKind(target));
    expect(findCycles(edges)).toEqual([]);
  });
});

describe("public interfaces", () => {
  test("other layers import only a layer's index.ts", () => {
    // A dynamic import may bypass the index, because its purpose is to load one module without all the others.
    const bypassing = findImports(({ file, target, isDynamic }) => {
      if (isInEngine(file) && isInEngine(target)) return false;
      const layer = findLayer(target);
      const isInternal = layersWithIndex.includes(layer) && target !== `src/${layer}/index.ts`;
      return isInternal && !isDynamic && layer !== findLayer(file);
    });
    expect(bypassing).toEqual([]);
  });

  test("the core imports only the index.ts of its restore folder", () => {
    const isInside = (file: string) => file.startsWith("src/core/restore/");
    // The provider's context holds these records. The index depends on that context, so it cannot export them.
    const isPublic = (file: string) => /\/(?:index|restore-records|restore-progress)\.ts$/.test(file);
    expect(
      findImports(({ file, target }) => !isInside(file) && isInside(target) && !isPublic(target)),
    ).toEqual([]);
  });

  test.each(layersWithIndex)("another layer uses every name that %s exports", (layer) => {
    const index = `src/${layer}/index.ts`;
    const users = new Set(imports.flatMap(({ file, target }) => (target === index ? [file] : [])));
    const words = new Set([...users].flatMap((file) => read(file).match(/\w+/g) ?? []));
    expect(listExports(index).filter((name) => !words.has(name))).toEqual([]);
  });
});

describe("src/engine", () => {
  const indexes = [
    "src/engine/index.ts",
    "src/engine/json/index.ts",
    "src/engine/history/index.ts",
    "src/fleet/shard-engine/index.ts",
    "src/fleet/index.ts",
  ];

  test("not even a dynamic import bypasses an index", () => {
    const bypassing = findImports(
      ({ file, target }) => !isInEngine(file) && isInEngine(target) && !indexes.includes(target),
    );
    expect(bypassing).toEqual([]);
  });

  test("the engine is selected in one place", () => {
    const findUsers = (pattern: RegExp) => sources.filter((file) => pattern.test(read(file))).sort();
    expect(findUsers(/\.CONN3X_ENGINE\b/)).toEqual([engineSelection.file]);
    expect(findUsers(/\bselectEngine\(/)).toEqual(["src/cli/cli.ts", engineSelection.file]);
    expect(findUsers(/\.value\("engine"\)/)).toEqual(["src/cli/cli.ts"]);
  });

  test("the CLI never tests which engine it has", () => {
    const comparison = /\bengine(?:\.name)? [!=]==|\bembeddedEngine\b/;
    const comparing = sources.filter((file) => findLayer(file) === "cli" && comparison.test(read(file)));
    // The language server starts no program, so its thread always uses the embedded engine.
    expect(comparing).toEqual(["src/cli/cli.ts", "src/cli/lsp/diagnostics/check-directory.ts"]);
  });

  test("the external engine loads its modules on first use", () => {
    const staticImports = read(engineSelection.target).match(/^import (?!type )[^;]*"\.\/[^"]+"/gm);
    expect(staticImports).toBeNull();
  });
});

/** Returns the files that are loaded together with the given ones. */
function listLoadedFiles(...entries: readonly string[]): readonly string[] {
  // The iteration of a set includes the elements that are added meanwhile.
  const loaded = new Set(entries);
  for (const file of loaded)
    for (const [, target] of read(file).matchAll(/^(?:import|export) (?!type )[^"';]*from "(\.[^"]+\.ts)"/gm))
      loaded.add(join(dirname(file), target!));
  return [...loaded];
}

test("the provider loads no kind and no protobuf message before its handshake", () => {
  const loaded = listLoadedFiles("provider/main.ts");
  expect(loaded).toContain("provider/server/serve.ts");
  expect(loaded.filter((file) => /^src\/resources\/|protobuf|\.generated\./.test(file))).toEqual([]);
});

test("the provider loads the survey only for a query", () => {
  const loaded = listLoadedFiles("provider/open-provider.ts", "provider/server/plugin-connection.ts");
  expect(loaded.filter((file) => file.startsWith("src/survey/"))).toEqual([
    "src/survey/list/listed-types.ts",
  ]);
});

describe("src/resources", () => {
  test("has at most 15 entries", () => {
    expect(readdirSync(join(root, "src/resources")).length).toBeLessThanOrEqual(15);
  });

  test("a family imports no other family, and the framework imports no family", () => {
    const forbidden = findImports(({ file, target }) => {
      const [from, to] = [findFamily(file), findFamily(target)];
      return from !== undefined && from !== "index.ts" && ![undefined, from, "framework"].includes(to);
    });
    expect(forbidden).toEqual([]);
  });

  test("a kind imports only its own family and the framework's index.ts", () => {
    const api = "src/resources/framework/index.ts";
    const forbidden = findImports(({ file, target }) => {
      const family = findFamily(file);
      const isKind = ![undefined, "index.ts", "framework"].includes(family);
      return isKind && target !== api && findFamily(target) !== family;
    });
    expect(forbidden).toEqual([]);
  });

  test("no kind uses the untyped objects or hooks of the core", () => {
    const kinds = sources.filter((file) => ![undefined, "index.ts", "framework"].includes(findFamily(file)));
    expect(kinds.length).toBeGreaterThan(200);
    expect(kinds.filter((file) => /\b(?:PlainObject|StepKind|ActionKind)\b/.test(read(file)))).toEqual([]);
  });

  test("other layers import only index.ts and the framework", () => {
    const forbidden = findImports(
      ({ file, target }) =>
        findFamily(file) === undefined && ![undefined, "index.ts", "framework"].includes(findFamily(target)),
    );
    expect(forbidden).toEqual([]);
  });
});

/** Names in `node:fs` that return no file contents and change nothing, or that need an open descriptor. */
const harmless = [
  ...["access", "exists", "lstat", "readdir", "readlink", "realpath", "stat"].flatMap((name) => [
    name,
    `${name}Sync`,
  ]),
  ...[
    "constants",
    "closeSync",
    "fdatasync",
    "fstatSync",
    "fsyncSync",
    "ftruncateSync",
    "readSync",
    "writeSync",
  ],
];
const reading = ["createReadStream", "readFile", "readFileSync"];
const readGate = "src/platform/files/read-regular.ts";

/** These read standard input, system files or Conn3x's own files, or they do not run with `-untrusted`. */
const ungatedReaders = [
  "provider/adapters/engine-command.ts",
  "src/analyzers/loaders/import-typescript.ts",
  "src/cli/commands/fmt.ts",
  "src/cli/commands/state.ts",
  "src/cli/plugins/new.ts",
  "src/sdk/constructs/write-synthesized-files.ts",
  "src/cli/demo/demo.ts",
  "src/engine/state/backend/pg-connection.ts",
  "src/platform/files/process-identity.ts",
  "src/platform/files/run-directory.ts",
  "src/plugins/program/discovery.ts",
  "src/plugins/program/user-private-group.ts",
  "src/host/ssh/transport/connection-limit.ts",
  "src/platform/v8/cache-file.ts",
  "src/platform/v8/code-cache.ts",
];

/** Returns the values that a file imports from `node:fs`. Any form other than named imports counts as `*`. */
function fileSystemImports(file: string): readonly string[] {
  const uses = read(file).matchAll(/(?:import (type )?\{([^}]*)\} from )?"(?:node:)?fs(?:\/promises)?"/g);
  return [...uses]
    .flatMap(([, type, names = "*"]) => (type === undefined ? names.split(",") : []))
    .map((name) => name.trim().replace(/ as .*/, ""))
    .filter((name) => name !== "" && !name.startsWith("type "));
}

describe("access to the operating system", () => {
  // `conn3x/kind/testing` runs only inside the tests of a plug-in.
  const programSources = sources.filter((file) => findLayer(file) !== "sdk/testing");

  test("only one module starts processes", () => {
    const starting = programSources.filter((file) =>
      /^import (?!type)(?!\{ type \w+ \}).*"node:child_process"|require\("(?:node:)?child_process"\)/m.test(
        read(file),
      ),
    );
    expect(starting).toEqual(["src/platform/process/start.ts"]);
  });

  test("only one module writes files", () => {
    // `read-regular.ts` opens files read-only.
    const allowed = (file: string) => [
      ...harmless,
      ...reading,
      ...(file === readGate ? ["open", "openSync"] : []),
    ];
    const writing = programSources.filter((file) =>
      fileSystemImports(file).some((name) => !allowed(file).includes(name)),
    );
    expect(writing).toEqual(["src/platform/files/write.ts"]);
  });

  test("only one module reads files whose path an untrusted checkout can choose", () => {
    const readers = programSources.filter((file) =>
      fileSystemImports(file).some((name) => reading.includes(name)),
    );
    expect(readers.filter((file) => !ungatedReaders.includes(file))).toEqual([readGate]);
  });
});
