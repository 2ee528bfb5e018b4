/** @module Manages the directory on a host that holds a step's prefetched content (rule X14). */

import { getRoute } from "../../host/login/index.ts";
import { lines, raw, script } from "../../host/shell/script.ts";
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

/** Creates the step's directory and returns its path. The host removes it at the latest when the run has ended. */
export async function createPrefetchDirectory(work: HostChange): Promise<string> {
  const create = quickScript(
    "create a temporary directory",
    lines([functions, raw("c3x_create_prefetched")]),
  );
  const [response] = await performOperations(getHousekeepingWriter(work.session), [create], { done: 0 });
  const directory = response!.stdout.toString();
  work.context.prefetches.set(getKey(work), { directory, id: getId(work), host: getRoute(work.session) });
  return directory;
}

/** Returns the directories of the steps on the same host, by the ID of their object. */
export const listPrefetchDirectories = ({ context, session }: HostChange): ReadonlyMap<string, string> =>
  new Map(
    [...context.prefetches.values()]
      .filter(({ host }) => host === getRoute(session))
      .map(({ id, directory }) => [id, directory]),
  );

/** Returns the path of the step's prefetched content, or undefined if the step has to fetch the content itself. */
export async function findPrefetched(work: HostChange): Promise<string | undefined> {
  const directory = work.context.prefetches.get(getKey(work))?.directory;
  if (directory === undefined) return undefined;
  // The directory disappears with the connection, and another user could then create one with the same name.
  const { stdout } = await work.session.query(
    script`if [ -O ${directory} ] && ! [ -L ${directory} ] && [ -e ${directory}/content ]; then printf y; fi`,
  );
  return stdout.length > 0 ? `${directory}/content` : undefined;
}

/** Removes the step's directory, if it has one. Failures are ignored, because the host removes it later. */
export async function removePrefetched(work: HostChange): Promise<void> {
  const directory = work.context.prefetches.get(getKey(work))?.directory;
  if (directory === undefined) return;
  work.context.prefetches.delete(getKey(work));
  await settle(
    getHousekeepingWriter(work.session).mutate(
      lines([functions, script`c3x_remove_prefetched ${directory}`]),
    ),
  );
}
