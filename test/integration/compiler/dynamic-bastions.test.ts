/**
 * Tests `dynamic "bastion"` in the `ssh` block of a circuit, a step and a handler. The expected blocks and
 * errors match the behaviour of OpenTofu 1.12.6 for the same blocks in a resource.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { compileFiles } from "../../../src/compiler/testing/compile-files.ts";
import { SourceFile } from "../../../src/diagnostics/source.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import { memoryHosts, memoryKinds } from "../../../src/engine/testing/memory-hosts.ts";
import { getPath } from "../../../src/values/nested-values.ts";
import { toPlain } from "../../../src/values/plain-data.ts";
import { isUnknown } from "../../../src/values/value.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "conn3x-dynamic-"));
  return () => rmSync(folder, { recursive: true });
});

const thing = (name: string, more = "") => `name = "${name}"\n content = "x"\n ${more}`;
const circuit = (ssh: string, step = "", handler = "") => `circuit "c" {
  hosts = { h = "a" }
  ${ssh}
  step "s" {
    thing {
      ${thing("s")}
    }
    ${step}
    notify = [handler.r]
  }
  handler "r" {
    service {
      name   = "u"
      action = "restart"
    }
    ${handler}
  }
}
`;

/**
 * For each position of an `ssh` block, builds the configuration and the address of the instance that uses the block.
 */
const positions: Readonly<Record<string, (ssh: string) => readonly [text: string, address: string]>> = {
  circuit: (ssh) => [circuit(ssh), 'conn3x_thing.c__s["h"]'],
  "circuit's handler": (ssh) => [circuit(ssh), 'conn3x_service_action.c__r["h"]'],
  step: (ssh) => [circuit("", ssh), 'conn3x_thing.c__s["h"]'],
  handler: (ssh) => [circuit("", "", ssh), 'conn3x_service_action.c__r["h"]'],
};

/** Plans a configuration and returns each bastion as `address:port`, or the summary of the first error. */
async function planBastions(text: string, address: string): Promise<readonly string[] | string> {
  const made = `resource "conn3x_thing" "made" {\n  ${thing("made", 'ssh = {\n address = "a"\n }')}\n}\n`;
  const run = await startRun({
    configuration: compileFiles([new SourceFile("main.circuit.hcl", made + text)], {
      directory: ".",
      kinds: memoryKinds,
    }),
    provider: memoryHosts(["a"]).provider(),
    variables: [],
    statePath: join(folder, "terraform.tfstate"),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 4,
  });
  await run.close();
  const wrong = run.diagnostics.find(({ severity }) => severity === "error");
  if (wrong !== undefined) return wrong.summary;
  const change = run.plan!.changes.find((one) => one.address === address)!;
  const bastions = getPath(change.after, [{ attribute: "ssh" }, { attribute: "bastion" }])!;
  if (isUnknown(bastions)) return "unknown";
  return (toPlain(bastions) as { address: string; port: number | null }[]).map(
    (hop) => `${hop.address}:${hop.port ?? ""}`,
  );
}

const content = (text: string): string => `content {\n${text}\n}`;
const dynamic = (forEach: string, text: string, more = ""): string =>
  `dynamic "bastion" {\nfor_each = ${forEach}\n${more}\n${content(text)}\n}`;
const value = "address = bastion.value";
const blocks: Readonly<Record<string, readonly [text: string, hops: readonly string[] | RegExp]>> = {
  "a list": [dynamic('["b1", "b2"]', `${value}\nport = 22 + bastion.key`), ["b1:22", "b2:23"]],
  "an iterator": [dynamic('["b1"]', "address = hop.value", "iterator = hop"), ["b1:"]],
  "an iterator that shadows a built-in name": [
    dynamic('["b1"]', "address = each.value", "iterator = each"),
    ["b1:"],
  ],
  "a map": [
    dynamic('{ b = "b2", a = "b1" }', 'address = "${bastion.key}${bastion.value}"'),
    ["ab1:", "bb2:"],
  ],
  "a set": [dynamic('toset(["b2", "b1"])', 'address = "${bastion.key}${bastion.value}"'), ["b1b1:", "b2b2:"]],
  "a set of objects": [
    dynamic('toset([{ a = "b1" }])', 'address = "${bastion.key.a}${bastion.value.a}"'),
    ["b1b1:"],
  ],
  "an empty list": [dynamic("[]", value), []],
  "keeps the order of static and dynamic blocks": [
    `bastion {\naddress = "a"\n}\n${dynamic('["b"]', value)}\n${dynamic('["c"]', value)}\nbastion {\naddress = "d"\n}`,
    ["a:", "b:", "c:", "d:"],
  ],
  "a sensitive collection": [dynamic('sensitive(["b1"])', value), ["b1:"]],
  "a sensitive element": [dynamic('[sensitive("b1")]', value), ["b1:"]],
  "an unknown collection": [dynamic('split(",", conn3x_thing.made.revision)', value), /^unknown$/],
  "an unknown element": [dynamic("{ k = conn3x_thing.made.revision }", "address = bastion.key"), ["k:"]],
  "the default iterator name when an iterator is set": [
    dynamic('["b1"]', value, "iterator = hop"),
    /^Unknown variable$/,
  ],
  "an iterator with an attribute access": [
    dynamic('["b1"]', value, "iterator = hop.x"),
    /Invalid dynamic block iterator/,
  ],
  "an iterator with an index": [
    dynamic('["b1"]', value, 'iterator = x["y"]'),
    /Invalid dynamic block iterator/,
  ],
  "an iterator in quotes": [dynamic('["b1"]', value, 'iterator = "hop"'), /Invalid dynamic block iterator/],
  "no for_each": [`dynamic "bastion" {\n${content(value)}\n}`, /Missing required argument "for_each"/],
  null: [dynamic("null", value), /Invalid "for_each" argument in dynamic block|over null value/],
  "a string": [dynamic('"x"', value), /Invalid "for_each" argument in dynamic block|non-iterable value/],
  "no content": ['dynamic "bastion" {\nfor_each = ["b1"]\n}', /one "content"/],
  "content twice": [dynamic('["b1"]', value, content(value)), /one "content"/],
  "a content block with a label": [
    dynamic('["b1"]', value).replace("content", 'content "x"'),
    /Unexpected label/,
  ],
  labels: [dynamic('["b1"]', value, "labels = []"), /Unknown argument "labels"/],
  "an unknown argument": [dynamic('["b1"]', value, "foo = 1"), /Unknown argument "foo"/],
  "an unknown block": [dynamic('["b1"]', value, "foo {\n}"), /Unknown block "foo"/],
  "no label": [dynamic('["b1"]', value).replace('"bastion"', ""), /Unknown block "dynamic"/],
  "two labels": [
    dynamic('["b1"]', value).replace('"bastion"', '"bastion" "x"'),
    /Invalid dynamic block labels/,
  ],
  "a label that is not a block type": [
    dynamic('["b1"]', value).replace('"bastion"', '"nosuch"'),
    /Unknown block "dynamic"/,
  ],
  "a nested dynamic block": [
    dynamic('["b1"]', `address = "x"\n${dynamic("[]", value)}`),
    /Unknown block "dynamic"/,
  ],
  "an unknown setting": [dynamic('["b1"]', `${value}\nfoo = 1`), /Unknown (argument|setting) "foo"/],
  "no address": [
    dynamic('["b1"]', "port = 22"),
    /Missing bastion address|Missing required setting "address"/,
  ],
  "no address with an empty collection": [
    dynamic("[]", "port = 22"),
    /Missing bastion address|Missing required setting "address"/,
  ],
  "a null element": [dynamic("[null]", value), /must not be null/],
  "an unknown attribute of the iterator": [
    dynamic('["b1"]', "address = bastion.foo"),
    /Unsupported attribute/,
  ],
  "the iterator object used as a value": [
    dynamic('["b1"]', "address = jsonencode(bastion)\nport = bastion"),
    /.+/,
  ],
  "the iterator used in its own for_each": [dynamic("[bastion.value]", value), /Unknown variable/],
};

describe.each(Object.entries(positions))("in a %s", (_, text) => {
  test.each(Object.entries(blocks))("%s", async (_name, [block, wanted]) => {
    const found = await planBastions(...text(`ssh {\n${block}\n}`));
    if (wanted instanceof RegExp) expect(found).toMatch(wanted);
    else expect(found).toEqual(wanted);
  });
});

test("can iterate over a host variable", async () => {
  const hosts = '{ h = { address = "a", vars = { hops = ["b1", "b2"] } } }';
  const [text, address] = positions.circuit!(`ssh {\n${dynamic("host.vars.hops", value)}\n}`);
  expect(await planBastions(text.replace('{ h = "a" }', hosts), address)).toEqual(["b1:", "b2:"]);
});
