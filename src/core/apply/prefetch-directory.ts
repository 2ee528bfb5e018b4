/** @module Manages the directory on a host that holds a step's prefetched content (rule X14). */

import { getRoute } from "../../host/login/index.ts";
import { lines, raw, type Script, script } from "../../host/shell/script.ts";
import { sweepFunction } from "../../host/shell/temporary-files.ts";
import { quickScript } from "../../resources/framework/operation.ts";
import { getFields } from "../../values/nested-values.ts";
import { getHousekeepingWriter } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { settle } from "../concurrency.ts";
import { performOperations } from "../operations/perform-operations.ts";
import directoryLibrary from "./prefetch-directory.sh";

const functions = lines([sweepFunction, raw(directoryLibrary)]);

const getId = ({ request }: HostChange): string => String(getFields(request.planned)!.get("id")!.data);

const getKey = (work: HostChange): string => `${getRoute(work.session)} ${work.request.type} ${getId(work)}`;

/**
 * Creates a directory for some steps of one host, and returns its path. The host removes it at the latest when the run has ended.
 * @param job a script to start in the directory, which runs in the background
 */
export async function createPrefetchDirectory(steps: readonly HostChange[], job?: Script): Promise<string> {
  const { context, session } = steps[0]!;
  const start = job && lines([raw("c3x_prefetch_job() {"), job, raw("}"), raw("c3x_start_prefetch_job")]);
  const create = quickScript(
    "create a temporary directory",
    lines([functions, raw("c3x_create_prefetched || exit"), ...(start ? [start] : [])]),
  );
  const [response] = await performOperations(getHousekeepingWriter(session), [create], { done: 0 });
  const directory = response!.stdout.toString();
  const users = new Set(steps.map(getKey));
  const handover = session.access.runAtNewLogins(addCurrentShell(directory));
  const host = getRoute(session);
  for (const work of steps)
    context.prefetches.set(getKey(work), { directory, id: getId(work), host, users, handover });
  return directory;
}

/** Returns a script that keeps the directory for as long as the current shell runs. See `c3x_has_live_shell`. */
const addCurrentShell = (directory: string): Script =>
  script`(cd -P -- ${directory} && [ "$PWD" = ${directory} ] && [ -O . ] && echo $$ >>shells) 2>/dev/null`;

/** Returns the step's directory, if it has one. It may have disappeared from the host. */
export const getPrefetchDirectory = (work: HostChange): string | undefined =>
  work.context.prefetches.size === 0 ? undefined : work.context.prefetches.get(getKey(work))?.directory;

/** Returns the directories of the steps on the same host, by the ID of their object. */
export const listPrefetchDirectories = ({ context, session }: HostChange): ReadonlyMap<string, string> =>
  new Map(
    [...context.prefetches.values()]
      .filter(({ host }) => host === getRoute(session))
      .map(({ id, directory }) => [id, directory]),
  );

/** Returns the path of the step's prefetched content, or undefined if the step has to fetch the content itself. */
export async function findPrefetched(work: HostChange): Promise<string | undefined> {
  const directory = getPrefetchDirectory(work);
  if (directory === undefined) return undefined;
  // The directory disappears with the connection, and another user could then create one with the same name.
  const { stdout } = await work.session.query(
    script`if [ -O ${directory} ] && ! [ -L ${directory} ] && [ -e ${directory}/content ]; then printf y; fi`,
  );
  return stdout.length > 0 ? `${directory}/content` : undefined;
}

/** Removes the step's directory, unless other steps still need it. Failures are ignored, because the host removes it later. */
export async function removePrefetched(work: HostChange): Promise<void> {
  const directory = getPrefetchDirectory(work);
  if (directory === undefined) return;
  const key = getKey(work);
  const { users, handover } = work.context.prefetches.get(key)!;
  work.context.prefetches.delete(key);
  users.delete(key);
  if (users.size > 0) return;
  handover[Symbol.dispose]();
  await settle(
    getHousekeepingWriter(work.session).mutate(
      lines([functions, script`c3x_remove_prefetched ${directory}`]),
    ),
  );
}
