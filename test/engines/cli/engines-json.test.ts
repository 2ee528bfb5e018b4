/**
 * Checks that the `-json` output matches that of OpenTofu and Terraform for the same configuration, state and hosts,
 * apart from the exceptions listed in this file. Policies, dashboards and CI tools written for those engines then also
 * work with Conn3x.
 */
import { chmodSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bundleProvider } from "../../../provider/testing/bundle.ts";
import type { Json, JsonObject } from "../../../src/values/json/json-tree.ts";
import { openSite, type Site } from "../../integration/cli/site.ts";
import { reusedProgram as program } from "../../support/program.ts";
import { type Engine, findEngines } from "../engine.ts";
import { barrierAddress } from "../json.ts";
import { openWorkspace, type Workspace } from "../workspace.ts";

let site: Site;
let provider: { readonly directory: string };

beforeAll(async () => {
  [site, provider] = await Promise.all([openSite(), bundleProvider("provider/main.ts")]);
}, 120_000);

afterAll(async () => {
  await site?.remove();
  if (provider !== undefined) rmSync(provider.directory, { recursive: true, force: true });
});

/**
 * Returns a configuration with several kinds, different forms of instances, and the blocks that policies usually
 * inspect.
 */
const circuit = (site: Site, edited: boolean): string =>
  `${edited ? site.circuit.replace('step "token"', 'step "secret"').replace("site/token", "site/secret") : site.circuit}
variable "sizes" {
  type        = map(number)
  description = "Of things"
  default     = { small = "1", large = 2 }
  validation {
    condition     = length(var.sizes) > 1
    error_message = "Too few."
  }
}

check "holds" {
  assert {
    condition     = var.sizes.large == 2
    error_message = "It is not two."
  }
}

check "fails" {
  assert {
    condition     = var.sizes.large == 3
    error_message = "It is not three."
  }
}

check "of_resources" {
  assert {
    condition     = length(conn3x_file.web__page["web1"].revision) == 16
    error_message = "Not sixteen."
  }
}

variable "none" {
  type    = string
  default = null
}

locals {
  greeting = "hi \${var.text}"
  pages    = conn3x_file.web__page
}

output "greeting" {
  value       = local.greeting
  description = "What is said"
}

output "revisions" {
  value = [for page in local.pages : page.revision]
}

circuit "more" {
  hosts = {
    web1 = { address = "${site.host.address}", port = ${site.host.port}, host_key = "${site.host.hostKey}" }
  }
  ssh {
    user             = "${site.host.user}"
    private_key_file = "key"
    agent            = false
  }
  depends_on = [circuit.web]

  step "sized" {
    for_each = ${edited ? "{ large = 20, other = 3 }" : "var.sizes"}
    file {
      path    = "${site.host.root}/srv/\${each.key}"
      content = "\${each.value} \${upper("x")}"
    }
  }

  step "note" {
    command {
      run                = "true"
      triggers           = { page = step.sized["large"].revision }
      secret_environment = { TOKEN = var.secret }
    }
  }
}
`;

const conn3x = async (...args: string[]) => {
  const { status, stdout, stderr } = await program.run(args, { cwd: site.directory });
  if (stderr !== "") throw new Error(stderr);
  return { status, stdout };
};

for (const engine of findEngines()) {
  describe(`${engine.name} ${engine.version}`, () => {
    let workspace: Workspace;
    const write = async (edited: boolean) => {
      site.write(circuit(site, edited));
      await conn3x("compile");
    };
    const lineShapes = (stdout: string) => extractLineShapes(stdout, engine);
    const equalTo = (text: string) => comparable(parse(text), engine);
    const theirs = async (...args: string[]) => {
      const { status, stdout, stderr } = await workspace.run(args);
      if (status !== 0) throw new Error(stdout + stderr);
      return args.includes("-json") ? withoutBarriers(stdout) : stdout;
    };
    /** Returns the plans of the external and the embedded engine for the same state. */
    const plans = async (...args: string[]) => {
      await theirs("plan", "-out=tfplan", ...args);
      await conn3x("plan", "-plan-json=ours.json", ...args);
      const ours = readFileSync(join(site.directory, "ours.json"), "utf8");
      return [equalTo(await theirs("show", "-json", "tfplan")), equalTo(ours)] as const;
    };

    beforeAll(async () => {
      for (const name of ["terraform.tfstate", "terraform.tfstate.backup"])
        rmSync(join(site.directory, name), { force: true });
      await write(false);
      workspace = openWorkspace({ engine, files: {}, provider, directory: site.directory });
    }, 60_000);

    test("prints the same plan when everything is created", async () => {
      const [expected, ours] = await plans("-var", "text=first");
      expect(ours).toEqual(expected);
    });

    test("prints the same events for apply and destroy, and the same state", async () => {
      const made = lineShapes((await conn3x("apply", "-json", "-auto-approve")).stdout);
      const state = join(site.directory, "terraform.tfstate");
      const ours = (await conn3x("show", "-json")).stdout;
      expect(equalTo(ours)).toEqual(equalTo(await theirs("show", "-json")));
      const ended = lineShapes((await conn3x("destroy", "-json", "-auto-approve")).stdout);
      rmSync(state);
      expect(made).toEqual(lineShapes(await theirs("apply", "-json", "-auto-approve")));
      expect(ended).toEqual(lineShapes(await theirs("destroy", "-json", "-auto-approve")));
      rmSync(state);
      await theirs("apply", "-auto-approve");
    });

    test("prints the same plan for edits, drift, deleted objects and removed steps", async () => {
      await write(true);
      chmodSync(site.path("srv/site/page"), 0o600);
      rmSync(site.path("srv/large"));
      const [expected, ours] = await plans("-var", "text=later");
      expect(ours).toEqual(expected);
      const asked = await plans("-replace", 'conn3x_directory.web__site["web1"]');
      expect(asked[1]).toEqual(asked[0]);
      const destroyed = await plans("-destroy");
      // A destroy plan does not evaluate checks, but it still lists them with the status "unknown".
      const { checks } = destroyed[0] as JsonObject<number>;
      expect(JSON.stringify(checks)).toMatch(/"unknown"/);
      expect(destroyed[1]).toEqual(destroyed[0]);
    });

    test("prints the same events for edits, drift and removals", async () => {
      const planned = lineShapes((await conn3x("plan", "-json", "-var", "text=later")).stdout);
      expect(planned).toEqual(lineShapes(await theirs("plan", "-json", "-var", "text=later")));
      const there = await theirs("apply", "-json", "-auto-approve", "-var", "text=later");
      // Reverting the edits produces the same types of events.
      await write(false);
      chmodSync(site.path("srv/site/page"), 0o600);
      rmSync(site.path("srv/large"));
      const back = (await conn3x("apply", "-json", "-auto-approve")).stdout;
      expect(distinctLineTypes(lineShapes(back))).toEqual(distinctLineTypes(lineShapes(there)));
    });

    test("prints diagnostics with all the fields of the engine's diagnostics", async () => {
      site.write(site.circuit.replace("content = var.secret", "content = var.scret"));
      const ours = await program.run(["plan", "-json"], { cwd: site.directory });
      const compiled = join(site.directory, "web.circuit.tf");
      const text = readFileSync(compiled, "utf8");
      writeFileSync(compiled, text.replace("= var.secret", "= var.scret"));
      const real = await workspace.run(["plan", "-json"]);
      writeFileSync(compiled, text);
      expect(ours.status).toBe(real.status);
      const members = (stdout: string) =>
        stdout
          .trimEnd()
          .split("\n")
          .map(parse)
          .filter(({ type, diagnostic }) => type === "diagnostic" && !isOverride(diagnostic))
          .map(({ diagnostic }) => Object.keys(diagnostic as JsonObject<number>).sort());
      expect(members(ours.stdout)[0]).toEqual(expect.arrayContaining(members(real.stdout)[0] ?? []));
      await write(false);
    });
  });
}

const parse = (text: string): JsonObject<number> => JSON.parse(text);

/** Removes the barriers, which Conn3x never shows (rule C23), from the JSON documents or events of an engine. */
function withoutBarriers(stdout: string): string {
  const isBarrier = (json: unknown): boolean =>
    barrierAddress.test(String((json as { address?: string } | null)?.address ?? json));
  const lines = stdout.trimEnd().split("\n");
  const isEvent = (line: string) => /"addr":"terraform_data\.conn3x_/.test(line);
  const count = (action: string) =>
    lines.filter((line) => isEvent(line) && line.includes(`"action":"${action}"},"type":"planned_change"`))
      .length;
  const hidden: Record<string, number> = { add: count("create"), change: count("update") };
  const strip = (name: string, value: unknown): unknown => {
    if (typeof value === "number" && name in hidden) return value - hidden[name]!;
    if (name === "terraform" && JSON.stringify(value).includes("builtin")) return undefined;
    if (!Array.isArray(value) || !value.some(isBarrier)) return value;
    return value.every(isBarrier) ? undefined : value.filter((item) => !isBarrier(item));
  };
  return lines.flatMap((line) => (isEvent(line) ? [] : JSON.stringify(JSON.parse(line, strip)))).join("\n");
}

/** The fields that Conn3x adds deliberately. */
const additions = new Set(["urn", "conn3x"]);

/** The fields that differ between programs or that only Terraform prints. */
const programSpecificFields = new Set(["terraform_version", "timestamp", "applyable", "complete"]);

/** The embedded engine stores no resource identities (docs/reference/formats.md). */
const identityFields = new Set(["identity", "identity_schema_version", "before_identity", "after_identity"]);

/** Checks whether a field is printed by OpenTofu but not by Terraform. */
const isOpenTofuOnly = (name: string, within: readonly string[]): boolean =>
  name === "forget" || (name === "type" && within.at(-2) === "variables");

/** Normalizes a plan or state by removing the fields that are allowed to differ. */
function comparable(json: JsonObject<number>, engine: Engine): Json<number> {
  return map(json, (name, value, within) => {
    if (additions.has(name) || programSpecificFields.has(name) || identityFields.has(name)) return undefined;
    if (engine.name === "terraform" && isOpenTofuOnly(name, within)) return undefined;
    // Conn3x also marks the hash of sensitive content as sensitive.
    if (name === "sha256" && value === true) return undefined;
    // The order of these lists is unspecified.
    if (name === "references" || name === "relevant_attributes")
      return [...(value as readonly Json<number>[])].sort((a, b) =>
        JSON.stringify(a) < JSON.stringify(b) ? -1 : 1,
      );
    if (within[0] === "prior_state") {
      // The engine's prior state already contains the known planned outputs and the new dependencies.
      if (name === "outputs" || name === "depends_on") return undefined;
    }
    // For a replaced instance, the engine omits the schema's sensitive attributes here. Its resource changes include
    // them.
    if (name === "sensitive_values" && within[0] === "planned_values") return undefined;
    // Only compiled files have these arguments.
    if (["sensitive_values", "execution"].includes(name) && within[0] === "configuration") return undefined;
    return value;
  });
}

/** Transforms all object members recursively, and drops a member if `change` returns undefined. */
function map(
  json: Json<number>,
  change: (name: string, value: Json<number>, within: readonly string[]) => Json<number> | undefined,
  within: readonly string[] = [],
): Json<number> {
  if (Array.isArray(json)) return json.map((item: Json<number>) => map(item, change, within));
  if (json === null || typeof json !== "object") return json;
  return Object.fromEntries(
    Object.entries(json as JsonObject<number>)
      .sort()
      .flatMap(([name, value]) => {
        const changed = change(name, value, within);
        return changed === undefined ? [] : [[name, map(changed, change, [...within, name])]];
      }),
  );
}

/** Returns the structure of each output line. The result is sorted because hosts are processed concurrently. */
function extractLineShapes(stdout: string, engine: Engine): readonly string[] {
  const lines = stdout.trimEnd().split("\n").map(parse);
  return (
    lines
      // Conn3x words the warnings of check blocks differently and repeats them after the apply.
      .filter(
        ({ type, "@level": level }) => type !== "version" && !(type === "diagnostic" && level === "warn"),
      )
      .map((line) => JSON.stringify(shape(line, engine)))
      .sort()
  );
}

/** Returns the distinct types of output lines, ignoring the instance that each refers to. */
const distinctLineTypes = (shapes: readonly string[]): readonly string[] =>
  [...new Set(shapes.map((text) => text.replace(/"(addr|resource|resource_key)":"(\\.|[^"])*"/g, '"$1":""')))]
    .map((text) => text.replace(/"(add|change)":\d+/g, '"$1":0'))
    .sort();

const isOverride = (diagnostic: Json<number> | undefined): boolean =>
  JSON.stringify(diagnostic ?? null).includes("Provider development overrides");

/** Keeps the values that identify the subject of a line, and replaces all other values with their type. */
const shape = (line: JsonObject<number>, engine: Engine): Json<number> =>
  map(line, (name, value, within) => {
    if (lineAdditions.has(name)) return undefined;
    if (engine.name === "terraform" && isOpenTofuOnly(name, within)) return undefined;
    if (name === "value") return "value";
    // Conn3x counts removed objects separately from instances that leave the host unchanged, such as commands.
    if (name === "remove" || name === "forget") return typeof value;
    return identifyingFields.has(name) || typeof value === "object" ? value : typeof value;
  });

const lineAdditions = new Set([...additions, "host", "circuit", "step", "kept"]);
const identifyingFields = new Set([
  "@level",
  "type",
  "action",
  "addr",
  "resource",
  "reason",
  "resource_key",
  "add",
  "change",
  "remove",
]);
