/** Compares step batches with the same steps applied one at a time, using the local shell and file system. */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { loadConfiguration } from "../../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../../src/core/create-provider.ts";
import type { Provider } from "../../../src/core/provider.ts";
import { startRun } from "../../../src/engine/embedded/run.ts";
import type { Event } from "../../../src/engine/event.ts";
import { HostError, type Session, type SshLoginSettings } from "../../../src/host/ssh/index.ts";
import { journalPath } from "../../../src/platform/files/state-paths.ts";
import { linkKind } from "../../../src/resources/files/link/link.ts";
import type { Kind } from "../../../src/resources/framework/kind.ts";
import { kinds } from "../../../src/resources/index.ts";
import { localSessions } from "../../engines/local-sessions.ts";
import { originalPath } from "../../support/original-path.ts";

let directory: string;
beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-series-")));
});
afterEach(() => rmSync(directory, { recursive: true }));

const statePath = () => join(directory, "terraform.tfstate");
const onHost = (command: string, host = "a") =>
  execFileSync("sh", ["-ec", command], { cwd: join(directory, host), encoding: "utf8" });

const at = (kind: string, path: string, more = "") => `${kind} {\npath = "ROOT/${path}"\n${more}\n}\n`;
const file = (path: string, more = "") => at("file", path, `content = "x\\n"\n${more}`);
const line = (path: string, text: string, more = "") =>
  at("line", path, `line = "${text}"\ncreate = true\n${more}`);
const link = (path: string, target: string) => at("link", path, `target = "${target}"`);
const replace = (path: string, from: string, to: string) =>
  at("replace", path, `regexp = "${from}"\nreplacement = "${to}"`);
/** The plan accepts every numeric ID, but chown(1) rejects this one. */
const invalidOwner = '"99999999999"';
const failing = (path: string) => file(path, `owner = ${invalidOwner}`);
const times = (count: number, step: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => step(i));

interface Options {
  readonly hosts?: readonly string[];
  readonly settings?: string;
  readonly before?: string;
  readonly kinds?: ReadonlyMap<string, Kind>;
  readonly oneByOne?: boolean;
  readonly onEvent?: (event: Event) => void;
  readonly onResponse?: (index: number) => void;
  readonly onWrite?: () => void;
  readonly signal?: AbortSignal;
}

/** Writes a circuit with steps named `s0`, `s1`, …. Each host is represented by a directory with its name. */
function configure(steps: readonly string[], { hosts = ["a"], settings = "", before = "" }: Options): void {
  for (const host of hosts) mkdirSync(join(directory, host), { recursive: true });
  onHost(before);
  const blocks = steps.map((body, i) => `step "s${i}" {\n${body}\n}\n`).join("");
  const text = `circuit "c" {\nhosts = { ${hosts.map((host) => `${host} = "${host}.test"`)} }\n${settings}\n${blocks}}\n`;
  writeFileSync(join(directory, "main.circuit.hcl"), text.replaceAll("ROOT", `${directory}/\${host.name}`));
}

async function apply(steps: readonly string[], options: Options = {}) {
  configure(steps, options);
  const sessions = localSessions();
  /** The file names in each write request. */
  const writes: string[] = [];
  const note = (files: readonly { readonly path: string }[]) => {
    options.onWrite?.();
    writes.push(files.map(({ path }) => basename(path)).join(" "));
  };
  const noting = new Map<Session, Session>();
  const session = (login: SshLoginSettings): Session => {
    const own = sessions.session(login);
    return noting.getOrInsertComputed(own, () => ({
      ...own,
      put: (request) => note([request]) ?? own.put(request),
      putNew: (files, link) => note(files) ?? own.putNew(files, link),
    }));
  };
  const { stepBatches, ...plain } = createProvider({
    sessions: { ...sessions, session },
    kinds: options.kinds ?? kinds,
  });
  /** The number of instances in each step batch. */
  const together: number[] = [];
  const counting: Provider["stepBatches"] = {
    ...stepBatches!,
    apply: (requests, { begin, ended }) =>
      stepBatches!.apply(requests, {
        ended(index, response) {
          options.onResponse?.(index);
          ended(index, response);
        },
        begin(count, reportBegins) {
          together.push(count);
          return begin(count, reportBegins);
        },
      }),
  };
  const events: string[] = [];
  const run = await startRun({
    configuration: await loadConfiguration(directory, { kinds }),
    provider: options.oneByOne ? plain : { ...plain, stepBatches: counting },
    variables: [],
    statePath: statePath(),
    mode: "normal",
    refresh: true,
    lockTimeout: 0,
    parallelism: 64,
    ...(options.signal && { signal: options.signal }),
    events(event) {
      if (event.kind.startsWith("apply_") && "subject" in event)
        events.push(`${event.kind} ${event.subject.member}`);
      options.onEvent?.(event);
    },
  });
  expect(run.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const outcome = await run.apply();
  await run.close();
  await sessions.close();
  return { ...outcome, events, together, writes };
}

/** Applies the steps and returns the resulting events, files and state, with random values removed. */
async function applyAndSnapshot(steps: readonly string[], options: Options) {
  const { together, events, failed, notDone } = await apply(steps, options);
  const state = JSON.parse(readFileSync(statePath(), "utf8"), (key, value) =>
    key === "revision" ? "" : value,
  );
  const files = onHost("find . -printf '%p %y %m %l\\n' | sort; grep -r '' . | sort -s -t: -k1,1").replace(
    /\.[\w-]{35}~/g,
    "~",
  );
  expect(existsSync(journalPath(statePath()))).toBe(false);
  for (const path of [statePath(), join(directory, "a")]) rmSync(path, { recursive: true });
  return { together, left: { events, failed, notDone, files, resources: state.resources } };
}

test.each<[string, readonly string[], readonly number[], string?]>([
  [
    "a new directory and its contents",
    [at("directory", "d"), at("directory", "d/e"), file("d/e/f"), link("d/l", "e")],
    [4],
  ],
  [
    "edits of one file",
    [line("f", "1"), line("g", "1"), line("f", "2"), line("f", "3", 'insert_before = "^2"')],
    [4],
  ],
  [
    "consecutive edits",
    [line("f", "1"), line("f", "0"), line("f", "2"), file("g")],
    [4],
    "echo 0 >f; chmod 640 f",
  ],
  [
    "an edit that backs up the result of the previous edit",
    [line("f", "1"), line("f", "2", "backup = true")],
    [2],
  ],
  ["consecutive new files", [file("f", 'mode = "0600"'), file("g"), file("d/h"), file("i")], [4]],
  [
    "a line that an earlier step writes",
    [`drift {\nmode = "warn"\n}\n${file("f")}`, line("f", "x", "backup = true")],
    [2],
  ],
  ["a file that a later step edits, which is applied alone", [file("f"), line("f", "y")], []],
  ["one file under two names", [line("d/f", "1"), line("l/f", "2")], [2], "mkdir d; ln -s d l"],
  [
    "a directory that an earlier file step created",
    [file("d/f"), at("directory", "d", 'mode = "0700"'), file("g")],
    [1, 2],
  ],
  ["a path through a new link", [link("l", "d"), line("l/f", "2")], [1], "mkdir d; echo 1 >d/f"],
  [
    "a link in the middle of a chain",
    [link("m", "e"), line("l/f", "2")],
    [1],
    "mkdir d e; echo 1 >e/f; ln -s d m; ln -s m l",
  ],
  [
    "a link that changes after a write through it",
    [file("l/f"), link("l", "e")],
    [1],
    "mkdir d e; ln -s d l",
  ],
  [
    "an edit that undoes an earlier one",
    // The plan rejects these edits unless the first step tolerates being undone.
    [`drift {\nmode = "disabled"\n}\n${line("f", "a")}`, replace("f", "a", "b"), line("f", "c")],
    [3],
    ": >f",
  ],
  ["a failure", [file("f"), failing("g"), file("same"), line("h", "1")], [4], "echo x >same"],
  [
    "a failed edit that later ones build on",
    [file("f"), line("d/g", "1"), line("d/g", "2")],
    [3],
    "ln -s none d",
  ],
  // The plan cannot rule out that d/none and none are the same file.
  ["a line in a missing file", [file("f"), file("d/none"), at("line", "none", 'line = "1"'), file("h")], [2]],
  [
    "a large file",
    [file("f"), at("file", "g", 'content = format("%40000s", "x")'), file("h"), file("i")],
    [1, 2],
  ],
  ["a skipped step", [file("f"), file("g"), `when = false\n${file("h")}`, file("i"), file("j")], [2, 2]],
])(
  "a step batch produces the same files, state and events as individual steps: %s",
  async (_, steps, sizes, before = "") => {
    const expected = await applyAndSnapshot(steps, { before, oneByOne: true });
    const { left, together } = await applyAndSnapshot(steps, { before });
    expect(left).toEqual(expected.left);
    expect(together).toEqual(sizes);
  },
);

test.each([
  ["edits of one file", [line("f", "1"), line("f", "2"), line("f", "3")], ["f"]],
  ["edits with another file between them", [line("f", "1"), line("g", "1"), line("f", "2")], ["f", "g", "f"]],
  ["new files", [file("f"), file("g"), link("l", "f"), file("h")], ["f g", "h"]],
])("combines write requests if possible: %s", async (_, steps, expected) => {
  expect((await apply(steps)).writes).toEqual(expected);
});

test("a failure does not stop the other instances of its step", async () => {
  const each = `for_each = toset(["1", "2", "3"])\n${file(`f\${each.key}`, `owner = each.key == "2" ? ${invalidOwner} : null`)}`;
  const { failed, notDone } = await apply([file("e"), each, file("g")]);
  expect(failed.map(({ address }) => address)).toEqual(['conn3x_file.c__s1["a/2"]']);
  expect(notDone).toEqual(['conn3x_file.c__s2["a"]']);
  expect(onHost("echo *")).toBe("e f1 f3\n");
});

test("fails a step whose result cannot be recorded", async () => {
  const { failed } = await apply([file("f"), file("g")], {
    onResponse(index) {
      if (index === 1) throw new Error("a bug in the engine");
    },
  });
  expect(failed.map(({ address }) => address)).toEqual(['conn3x_file.c__s1["a"]']);
});

test("journals all steps of a transaction if the connection is lost before the result is verified", async () => {
  const merging: typeof linkKind = {
    ...linkKind,
    execution: {
      batch: {
        ...linkKind.execution!.batch!,
        merge: ({ steps }) => steps.flatMap(({ operations }) => operations),
      },
    },
    read: {
      ...linkKind.read,
      query: {
        ...linkKind.read.query,
        buildScript(links, acts) {
          if (existsSync(join(directory, "a/m"))) throw new HostError("lost", "a", "the connection was lost");
          return linkKind.read.query.buildScript(links, acts);
        },
      },
    },
  };
  const { failed, notDone } = await apply([link("l", "."), link("m", ".")], {
    kinds: new Map(kinds).set(merging.type, merging as unknown as Kind),
  });
  expect(onHost("echo *")).toBe("l m\n");
  expect([failed.length, notDone]).toEqual([2, []]);
  expect(readFileSync(journalPath(statePath()), "utf8")).toMatch(/c__s0.*c__s1/s);
  expect(existsSync(statePath()) ? readFileSync(statePath(), "utf8") : "").not.toContain("tainted");
});

test.each([
  [
    "new files",
    [file("f"), file("g"), file("h")],
    // This stand-in renames only the first two files.
    { tool: "perl", args: '"$1" "$2" "$3" "$4" "$5" "$6" "$7"', killed: "$PPID $(ps -o ppid= $PPID)" },
    "f g\n",
  ],
  [
    "edits of one file",
    [line("f", "1"), line("f", "2")],
    { tool: "mv", args: '"$@"', killed: "$PPID" },
    "f\n",
  ],
])("%s are recorded when their writer is killed after a rename", async (_, steps, standIn, left) => {
  const { tool, args, killed } = standIn;
  const text = `#!/bin/sh\n${originalPath} ${tool} ${args}\nkill -9 ${killed}\n`;
  writeFileSync(join(directory, tool), text, { mode: 0o755 });
  vi.stubEnv("PATH", `${directory}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { failed } = await apply(steps);
  expect([failed.length, onHost("echo *")]).toEqual([steps.length, left]);
  expect(JSON.parse(readFileSync(statePath(), "utf8")).resources).toMatchObject([
    { name: "c__s0", instances: [{ status: "tainted" }] },
    { name: "c__s1", instances: [{ status: "tainted" }] },
  ]);
});

test.each([false, true])(
  "journals the missing parents before it writes a file (one by one: %s)",
  async (oneByOne) => {
    const journals: string[] = [];
    await apply([file("old/new/f"), file("g")], {
      oneByOne,
      before: "mkdir old",
      onWrite: () => journals.push(readFileSync(journalPath(statePath()), "utf8")),
    });
    const records = [...journals[0]!.matchAll(/"private": ?"([^"]+)"/g)].flatMap(
      ([, data]) => JSON.parse(atob(data!)).created ?? [],
    );
    expect(records.flat()).toEqual([`directory:${join(directory, "a/old/new")}`]);
  },
);

test("records all steps in the journal before writing the first file", async () => {
  const seen: unknown[] = [];
  await apply(
    times(3, (i) => file(`f${i}`)),
    {
      onEvent({ kind }) {
        if (kind === "apply_start" && seen.length === 0)
          seen.push(
            readFileSync(journalPath(statePath()), "utf8").trim().split("\n").length,
            onHost("ls -A"),
          );
      },
    },
  );
  // The journal has a header line and one line per step.
  expect(seen).toEqual([4, ""]);
});

test("^C finishes and stores the batch that was already sent, and sends no more", async () => {
  const stop = new AbortController();
  const { created, notDone } = await apply(
    times(35, (i) => link(`l${i}`, "x")),
    {
      signal: stop.signal,
      onEvent: ({ kind }) => kind === "apply_start" && stop.abort(),
    },
  );
  expect([created, notDone.length, Number(onHost("ls | wc -l"))]).toEqual([32, 3, 32]);
  expect(existsSync(journalPath(statePath()))).toBe(false);
});

describe("on two hosts", () => {
  const hosts = ["a", "b"];
  const postcondition =
    'lifecycle {\npostcondition {\ncondition = self.path != ""\nerror_message = "No."\n}\n}\n';

  test.each<[string, string, readonly number[], string?]>([
    ["a known value from the same host", link("l", `\${step.s0.path}`), [3, 3]],
    ["a value from another host", link("l", `\${conn3x_link.c__s0["a"].path}`), [2, 2]],
    ["an earlier step's result", link("l", `\${step.s0.revision}`), []],
    ["a command", 'command {\nrun = "true"\n}', []],
    ["a validation", file("l", 'validate = "true %s"'), []],
    ["run_once", `run_once = true\n${link("l", "x")}`, []],
    ["ignore_errors", `ignore_errors = true\n${link("l", "x")}`, []],
    ["a postcondition", `${postcondition}${link("l", "x")}`, []],
    ["on_failure = stop", link("l", "x"), [], 'on_failure = "stop"'],
    ["order = host", link("l", "x"), [3, 3], 'order = "host"'],
  ])("splits step batches only if necessary: %s", async (_, middle, sizes, settings = "") => {
    const { together, failed } = await apply([link("f", "x"), middle, link("g", "x")], { hosts, settings });
    expect({ together, failed }).toEqual({ together: sizes, failed: [] });
  });

  test("a failure in a step batch stops a rollout", async () => {
    await apply([file("f"), failing("g")], { hosts, settings: "rollout {\nbatch = 1\n}" });
    expect(hosts.map((host) => onHost("ls", host))).toEqual(["f\n", ""]);
  });
});
