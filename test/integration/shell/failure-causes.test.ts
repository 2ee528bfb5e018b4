/**
 * Runs the real host scripts under `sh`, and follows each failure cause from the script to the severity or advice that depends on
 * it. Every case runs a second time with reworded messages, which must not change the result.
 */

import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { getHousekeepingWriter } from "../../../src/core/change/change-host.ts";
import { withBecomeAdvice } from "../../../src/core/hosts/host-diagnostics.ts";
import { performOperations } from "../../../src/core/operations/perform-operations.ts";
import type { ApplyRequest, ApplyResponse } from "../../../src/core/provider.ts";
import { toDiagnostic } from "../../../src/core/provider-context.ts";
import { readProviderSettings } from "../../../src/core/provider-settings.ts";
import { createFactReader } from "../../../src/core/read/fact-reader.ts";
import { scriptedSession } from "../../../src/core/testing/session.ts";
import type { Diagnostic } from "../../../src/diagnostics/diagnostic.ts";
import { extractFailureCause } from "../../../src/diagnostics/failure-cause.ts";
import type { Script } from "../../../src/host/shell/script.ts";
import { createPutJob, putError } from "../../../src/host/ssh/files/put-file.ts";
import type { Session } from "../../../src/host/ssh/index.ts";
import { enterDirectory } from "../../../src/resources/framework/directories/enter-directory.ts";
import type { StepKind } from "../../../src/resources/framework/kind.ts";
import type { Operation } from "../../../src/resources/framework/operation.ts";
import { makeLink, removeLinkAt } from "../../../src/resources/framework/paths/make-link.ts";
import { removeFileAt } from "../../../src/resources/framework/paths/remove-file.ts";
import { requirePrivate } from "../../../src/resources/framework/paths/require-private.ts";
import {
  ensureUnsafePathReported,
  selectPlanDiagnostics,
} from "../../../src/resources/framework/setting-diagnostics.ts";
import { buildApplyOperations, checkStep } from "../../../src/resources/framework/step-lifecycle.ts";
import { testObject } from "../../../src/resources/framework/testing/test-object.ts";
import { kinds } from "../../../src/resources/index.ts";
import { fromPlain, type PlainObject } from "../../../src/values/plain-data.ts";
import { objectOf, stringType } from "../../../src/values/type.ts";

/** Root can search every directory, so the scripts run as the user `nobody` if the tests run as root. */
const isRoot = process.getuid?.() === 0;
const scriptUser = isRoot ? { uid: 65534, gid: 65534 } : {};

const root = realpathSync(mkdtempSync(join(tmpdir(), "causes-")));
const locked = join(root, "locked");
/** A path through a symbolic link in a directory that every user can write to. */
const unsafe = join(root, "open/link/a");

beforeAll(() => {
  for (const name of ["open", "real", "locked", "bin"]) mkdirSync(join(root, name), { recursive: true });
  symlinkSync(join(root, "real"), join(root, "open/link"));
  for (const program of ["podman", "dockerd"]) writeFileSync(join(root, "bin", program), "", { mode: 0o755 });
  for (const [name, mode] of [
    [".", 0o755],
    ["open", 0o777],
    ["locked", 0],
  ] as const)
    chmodSync(join(root, name), mode);
});
afterAll(() => {
  chmodSync(locked, 0o755);
  rmSync(root, { recursive: true });
});

const reworded = (script: string): string =>
  script.replace(/cannot access|which is not followed|both podman and docker/g, "is reworded");

/** Returns a session that runs each script on this machine, after `edit` has been applied to it. */
function localSession(edit: (script: string) => string): Session {
  const run = async (script: string) => {
    const env = { PATH: `${root}/bin:${process.env.PATH}`, LC_ALL: "C" };
    const { status, stdout, stderr } = spawnSync("/bin/sh", ["-c", edit(script)], {
      cwd: "/",
      env,
      ...scriptUser,
    });
    return extractFailureCause({ status: status ?? 128, stdout, stderr });
  };
  const session = scriptedSession();
  return {
    ...session,
    query: ({ text }) => run(text),
    mutate: ({ text }) => run(text),
    run: ({ script }) => run(script),
    async put(request) {
      const answer = await run(createPutJob(session.login, request).script);
      if (answer.status !== 0) throw putError(session.login, request, answer);
    },
  };
}

/** Adds the advice that is shown to a user who logs in without `become`. */
function withAdvice(diagnostic: Diagnostic): Diagnostic {
  const login = fromPlain(
    { address: "192.0.2.1", user: "deploy" },
    objectOf({ address: stringType, user: stringType }),
  );
  // Only these fields of the request and the response are read.
  const request = { planned: login, login } as ApplyRequest;
  const response = { diagnostics: [diagnostic] } as Partial<ApplyResponse> as ApplyResponse;
  return withBecomeAdvice(readProviderSettings(undefined, {}), request, response).diagnostics[0]!;
}

const advice = "set become = true";

describe.each([
  ["original", (script: string) => script],
  ["reworded", reworded],
])("with the %s messages", (_, edit) => {
  const session = localSession(edit);

  async function read(name: string, settings: PlainObject) {
    const kind = kinds.get(`conn3x_${name}`) as StepKind;
    const object = testObject(kind, settings);
    return { kind, object, found: await createFactReader().read(session, kind, object, "plan_create") };
  }

  /** Returns the diagnostics of a plan in which other steps change the host too. */
  async function plan(name: string, settings: PlainObject) {
    const { kind, object, found } = await read(name, settings);
    return selectPlanDiagnostics(
      ensureUnsafePathReported(checkStep(kind, { object, found }) ?? [], "It", found),
      true,
    );
  }

  async function detailOfFailure(operations: readonly Operation[], hidesOutput = false): Promise<string> {
    const failure = await performOperations(getHousekeepingWriter(session), operations, {
      done: 0,
      hidesOutput,
    }).then(() => expect.unreachable("The operations succeeded."), toDiagnostic);
    expect(failure.code).not.toBe("internal-error");
    expect(failure.detail).not.toContain("cause=");
    return withAdvice(failure).detail;
  }

  async function apply(name: string, settings: PlainObject): Promise<string> {
    const { kind, object, found } = await read(name, settings);
    return detailOfFailure(buildApplyOperations(kind, { object, found }));
  }

  /** For each query: the kind, its settings for a path, and the code of the plan's warning about an unsafe path. */
  const routes: readonly (readonly [string, string, (path: string) => PlainObject, string])[] = [
    ["file", "path", (path) => ({ path, content: "" }), "unsafe-path"],
    ["directory", "path", (path) => ({ path }), "unsafe-path"],
    ["link", "path", (path) => ({ path, target: "/etc" }), "unsafe-path"],
    ["line", "path", (path) => ({ path, line: "a" }), "unsafe-path"],
    ["download", "path", (path) => ({ path, url: "https://example.com/a" }), "unsafe-path"],
    ["permissions", "path", (path) => ({ path, mode: "0600" }), "host-read-failed"],
    ["absent", "path", (path) => ({ path }), "host-read-failed"],
    ["tree", "path", (path) => ({ path, source: root }), "tree-change-blocked"],
    ["git", "path", (path) => ({ path, url: "https://example.com/a.git" }), "host-read-failed"],
    ["python_environment", "path", (path) => ({ path }), "host-read-failed"],
    ["certificate", "path", (path) => ({ path, key_path: `${root}/key` }), "host-read-failed"],
    [
      "certificate",
      "key_path",
      (key_path) => ({ path: `${root}/certificate`, key_path }),
      "host-read-failed",
    ],
    [
      "fragments",
      "directory",
      (part) => ({ path: `${root}/whole`, directory: dirname(part) }),
      "file-assembly-blocked",
    ],
  ];
  const archive = [
    "archive",
    "path",
    (path: string) => ({ path, url: "https://example.com/a.tar" }),
    "host-read-failed",
  ] as const;

  test.each([...routes, archive])(
    "a plan of %s warns about an unsafe %s",
    async (name, _, settings, code) => {
      const diagnostics = await plan(name, settings(unsafe));
      expect(diagnostics).toMatchObject([{ severity: "warning", code }]);
      expect(diagnostics[0]).not.toHaveProperty("failureCause");
    },
  );

  test.each(routes)(
    "an apply of %s advises become only if its %s cannot be searched",
    async (name, _, settings) => {
      expect(await apply(name, settings(`${locked}/a`))).toContain(advice);
      expect(await apply(name, settings(`${locked}/a/b`))).toContain(advice);
      expect(await apply(name, settings(unsafe))).not.toContain(advice);
    },
  );

  test.each(["file", "permissions", "git"])(
    "a plan of %s does not warn about missing search permission",
    async (name) => {
      const [, , settings] = routes.find(([kind]) => kind === name)!;
      expect(await plan(name, settings(`${locked}/a/b`))).toEqual([]);
    },
  );

  test.each(routes.filter(([name]) => ["file", "download"].includes(name)))(
    "%s advises naming the file if its path is a directory",
    async (name, _, settings) => {
      const advice = 'add the name of the file to "path"';
      expect(JSON.stringify(await plan(name, settings(join(root, "real"))))).toContain(
        "add the name of the file",
      );
      expect(await apply(name, settings(join(root, "real")))).toContain(advice);
    },
  );

  test.each(routes.filter(([name]) => ["file", "directory", "link", "download", "tree"].includes(name)))(
    "an apply of %s does not advise removing a %s that it could not inspect",
    async (name, _, settings) => {
      expect(await apply(name, settings(`${locked}/a/b`))).toContain("The path was not changed.");
      expect(await apply(name, settings(unsafe))).toContain("Remove it or choose another path.");
    },
  );

  test("an apply does not advise removing a file after its query has failed", async () => {
    const kind = kinds.get("conn3x_file") as StepKind;
    const object = testObject(kind, { path: `${root}/a`, content: "" });
    const found = await createFactReader().read(
      localSession(() => "echo broken >&2"),
      kind,
      object,
      "act",
    );
    expect(await detailOfFailure(buildApplyOperations(kind, { object, found }))).toContain(
      "The path was not changed.",
    );
  });

  test("a follow-up query passes on the cause of its script", async () => {
    const kind = kinds.get("conn3x_git") as StepKind;
    const object = testObject(kind, { path: `${root}/real/a`, url: "https://example.com/a.git" });
    const closer = {
      ...kind.read.followUp!,
      buildProbe: () => ({ type: "slow", script: enterDirectory(unsafe, true) }) as const,
    };
    const found = await createFactReader().read(
      session,
      { ...kind, read: { ...kind.read, followUp: closer } },
      object,
      "plan_create",
    );
    expect(found).toMatchObject({ state: "unreadable", cause: "unsafe-path" });
  });

  test("a failed request passes on the cause from the check of its socket", async () => {
    const settings = { url: "http://localhost/a", body: "{}", unix_socket: `${locked}/socket` };
    expect(await apply("http_request", settings)).toContain(advice);
  });

  test("a plan only warns about a host with both container engines", async () => {
    const { kind, object, found } = await read("container_network", { name: "backend" });
    expect(checkStep(kind, { object, found })).toMatchObject([{ severity: "warning" }]);
  });

  const run = (script: Script): Operation => ({
    do: "script",
    script,
    purpose: "test",
    dedicatedChannel: false,
  });

  test.each<[string, (path: string) => Operation]>([
    [
      "writing a file",
      (path) => ({ do: "put", path, content: Buffer.from("a"), follow: false, parents: false }),
    ],
    ["entering a directory", (path) => run(enterDirectory(path, false))],
    ["removing a file", (path) => run(removeFileAt(path, { follow: false }))],
    ["removing a link", (path) => run(removeLinkAt(path, false))],
    [
      "creating a hard link",
      (path) => makeLink({ path: `${root}/open/hard`, target: path, kind: "hard" }, "new"),
    ],
    ["checking a location", (path) => run(requirePrivate("location", [path]))],
  ])("%s advises become only if a directory cannot be searched", async (_, operation) => {
    expect(await detailOfFailure([operation(`${locked}/a/b`)])).toContain(advice);
    expect(await detailOfFailure([operation(unsafe)])).not.toContain(advice);
  });

  test("also advises become if the step is sensitive", async () => {
    expect(await detailOfFailure([run(enterDirectory(`${locked}/a/b`, false))], true)).toContain(advice);
  });
});
