/**
 * @module Rehearses a step's operations in a disposable view of the host's files, so that a plan can check their result
 * with the programs that own the files. The host is not changed.
 */
import { posix } from "node:path";
import { putScript } from "../../host/shell/put-file-script.ts";
import { lines, raw, type Script, script } from "../../host/shell/script.ts";
import { queryTimeoutSeconds, type ReadOnlySession } from "../../host/ssh/index.ts";
import { connectionScript } from "../../resources/framework/accounts/ssh-connection.ts";
import { isResponseError } from "../../resources/framework/fact-query.ts";
import type { Operation, PutOperation } from "../../resources/framework/operation.ts";
import { type Sections, takeRecords } from "../../resources/framework/query-output-sections.ts";
import { buildGuardDefinitions, buildInspection, type InspectedChange } from "../../resources/index.ts";
import { isWithin } from "../../values/host-path.ts";
import { logOptions } from "../hosts/query-host.ts";
import { loadSmallLocalContent } from "../operations/load-upload-files.ts";
import type { GuardedChange, GuardedStep } from "./find-guarded-change.ts";
import { changesOnlyFiles, writesUnitFile } from "./kind-safeguards.ts";
import sandboxLibrary from "./sandbox.sh";

/** The largest file that is sent to the host during a plan. */
const maxContentBytes = 256 * 1024;
/** A slow rehearsal must give up before its query times out, which would fail the whole host. */
const timeoutSeconds = queryTimeoutSeconds - 10;

/**
 * Returns the state of the guarded objects before and after the operations. Returns undefined if the operations cannot be
 * rehearsed, for example without root privileges, or because they depend on an earlier step.
 *
 * @throws HostError if the host cannot be queried
 */
export async function rehearseChange(
  { session, kind }: GuardedStep,
  change: GuardedChange,
  operations: readonly Operation[],
): Promise<InspectedChange | undefined> {
  const runsScripts = changesOnlyFiles(kind);
  const skipsScripts = writesUnitFile(kind) && operations.some((one) => one.do === "put");
  // The paths of uploads are not resolved, so a few files count even if none is below a guarded path.
  const uploads = operations.filter((one) => one.do === "put");
  const guarded = uploads.filter((one) => change.paths.some((path) => isWithin(one.path, path)));
  const isGuarded = (one: PutOperation) =>
    guarded.includes(one) || (guarded.length === 0 && uploads.length < 20);
  const steps: Script[] = [];
  for (const one of operations) {
    if (one.do === "renew_logins" || (one.do === "script" && skipsScripts)) continue;
    let step: Script | undefined;
    if (one.do === "put") step = await buildWrite(one, isGuarded(one));
    else if (one.do === "script" && runsScripts) step = one.script;
    if (step === undefined) return undefined;
    steps.push(step);
  }
  const key = getViewKey(change, operations);
  const running = rehearsals.getOrInsertComputed(session, () => new Map());
  const leader = running.get(key);
  if (leader === undefined) {
    const own = runRehearsal(session, change, steps, 2).finally(() => running.delete(key));
    running.set(key, own);
    return toInspectedChange(await own, change);
  }
  const [shared, own] = await Promise.all([
    leader.catch(() => undefined),
    runRehearsal(session, change, steps, 1),
  ]);
  if (own === undefined) return undefined;
  const inspections = shared ? [shared[0]!, own[0]!] : await runRehearsal(session, change, steps, 2);
  return toInspectedChange(inspections, change);
}

/** The inspections of one rehearsal in order, or undefined if it has failed. */
type Inspections = readonly Sections[] | undefined;

/**
 * The rehearsals in progress that inspect the unchanged host, by {@link getViewKey}. Concurrent ones, such as those of a loop,
 * share that inspection, which is half of their work.
 */
const rehearsals = new WeakMap<ReadOnlySession, Map<string, Promise<Inspections>>>();

/** Returns equal strings for rehearsals that inspect the same objects in the same file systems. A file is not a mount point. */
function getViewKey({ guards, paths, declared }: GuardedChange, operations: readonly Operation[]): string {
  const files = operations.flatMap((one) => {
    if (one.do === "put") return one.path;
    return one.do === "script" ? (one.deletesFile ?? []) : [];
  });
  const locations = [...paths, ...declared].map((path) =>
    files.includes(path) ? posix.dirname(path) : path,
  );
  return JSON.stringify([guards.map(({ subject }) => subject), locations]);
}

const toInspectedChange = (inspections: Inspections, { login }: GuardedChange): InspectedChange | undefined =>
  inspections && { before: inspections[0]!, after: inspections[1]!, login };

/** @param count 2 to inspect the objects before and after the change, or 1 to inspect them only after it */
async function runRehearsal(
  session: ReadOnlySession,
  change: GuardedChange,
  steps: readonly Script[],
  count: 1 | 2,
): Promise<Inspections> {
  const { stdout } = await session.query(
    buildRehearsal(change, steps, count === 2),
    logOptions(true, "rehearse a change to guarded files"),
  );
  try {
    return parseRehearsal(stdout, count);
  } catch (error) {
    if (isResponseError(error)) return undefined;
    throw error;
  }
}

/**
 * Returns the script for one upload. The user's `validate` command never runs.
 *
 * @param isGuarded false to write an empty file, so that a large tree is not sent to the host during a plan
 */
async function buildWrite(
  { content, validate: _validate, original: _original, ...request }: PutOperation,
  isGuarded: boolean,
): Promise<Script | undefined> {
  const source = isGuarded ? content : Buffer.alloc(0);
  const bytes = Buffer.isBuffer(source) ? source : await loadSmallLocalContent(source);
  if (bytes === undefined || bytes.length > maxContentBytes) return undefined;
  const print = script`printf %s ${bytes.toString("base64")} | base64 -d`;
  return putScript({ ...request, content: bytes }, print, "0");
}

/** Wraps a script so that a shell reads all of it from standard input before it runs any command. */
const asInput = ({ text }: Script): Script => script`printf '%s\n' ${`{\n${text}\n} </dev/null`}`;

/** Scripts reach their shells on standard input, because they can contain secrets and all users can see arguments. */
function buildRehearsal(
  { guards, paths, declared, login }: GuardedChange,
  steps: readonly Script[],
  inspectsBefore: boolean,
): Script {
  const inside = (body: Script) => script`${asInput(body)} | c3x_run_inside`;
  const inspect = (isOutside: boolean) =>
    buildInspection(
      guards.filter((guard) => (guard.needsDevices === true) === isOutside),
      login,
    );
  const body = lines([
    raw(sandboxLibrary),
    buildGuardDefinitions(login),
    script`c3x_read_account
c3x_sshd_running=$(c3x_find_sshd)
export c3x_sshd_running
c3x_create_sandbox /etc /usr /var "$c3x_home" ${[...paths, ...declared]} >/dev/null && c3x_add_account "$c3x_entry" || exit
c3x_inspect() {
${inspect(true)}
${inside(inspect(false))}
}`,
    ...(inspectsBefore ? [raw("c3x_inspect")] : []),
    ...steps.map((step) => script`${inside(step)} >/dev/null || exit`),
    raw("c3x_inspect"),
  ]);
  // The first process of a PID namespace ignores SIGTERM (pid_namespaces(7)), and BusyBox's timeout signals only its own
  // child. `cat` waits for any survivor, whose output would otherwise become part of a later response.
  return script`c3x_section() { :; }
${connectionScript}
${asInput(body)} | SSH_CONNECTION=$connection timeout -s KILL ${timeoutSeconds} unshare -m sh 2>/dev/null | cat`;
}

/** Parses the inspections of a rehearsal. Each has one response from outside the view and one from inside. */
function parseRehearsal(stdout: Buffer, count: number): readonly Sections[] {
  let rest = stdout;
  const next = () => {
    const taken = takeRecords(rest, 1);
    rest = taken.rest;
    return taken.records[0]!;
  };
  return Array.from({ length: count }, () => mergeSections(next(), next()));
}

function mergeSections(first: Sections, second: Sections): Sections {
  const select = (name: string) => (first.has(name) ? first : second);
  return {
    names: [...first.names, ...second.names],
    has: (name) => select(name).has(name),
    hasProgram: (name) => first.hasProgram(name) || second.hasProgram(name),
    bytes: (name) => select(name).bytes(name),
    get: (name) => select(name).get(name),
    all: (name) => select(name).all(name),
    lines: (name) => select(name).lines(name),
  };
}
