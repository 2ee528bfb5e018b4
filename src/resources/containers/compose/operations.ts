/** @module Builds the operations that bring a Compose project up or down. */

import { posix } from "node:path";
import {
  isPrivateText,
  lines,
  type Operation,
  raw,
  removeText,
  requirePrivate,
  type Script,
  script,
  systemFile,
  type TextFile,
  writeText,
} from "../../framework/index.ts";
import { engineOperation } from "../container/engine.ts";
import { type ComposeFacts, getLabel, type Model, type ProjectContainer, prepareCompose } from "./facts.ts";
import { getProjectPaths, getProjectTexts, isManaged, type ProjectTexts } from "./project-files.ts";
import { isJob, type ServiceChange } from "./service-changes.ts";

interface Project {
  readonly name: string;
  readonly directory: string;
}

/** Returns the operations that write the files. An existing `compose.yaml` keeps its mode, unless it is public and gets a secret. */
export function writeProject(
  { directory }: Project,
  texts: ProjectTexts,
  { files, uid }: ComposeFacts,
  isSensitive = false,
): readonly Operation[] {
  const paths = getProjectPaths(directory);
  const found = getProjectTexts(files);
  const variables = systemFile(paths.variables);
  const writeVariables = () =>
    texts.variables === ""
      ? removeText(files.variables, variables)
      : writeText(files.variables, texts.variables, { ...variables, mode: "0600", owner: uid });
  return [
    ...(isManaged(texts.variables) || isManaged(found.variables) ? writeVariables() : []),
    ...(texts.content === found.content
      ? []
      : writeText(files.content, texts.content, {
          ...systemFile(paths.content),
          mode: files.content.file && (!isSensitive || isPrivateText(files.content)) ? undefined : "0600",
        })),
  ];
}

/** Errors hide the output if the step has secrets, and a restore deletes the logs of the failed containers. */
const logPath = (directory: string): string => `${directory}/conn3x-failure.log`;

/**
 * Returns a command that recreates some services, with one `up` for each level of dependencies. A single `up` would also
 * recreate the services that depend on them, and `--no-deps` changes the hashes in Compose 2.26. It starts nothing, because
 * every `up` would run the jobs again.
 */
function recreateServices({ services }: Model, names: readonly string[]): Script {
  const getDepth = (name: string): number =>
    1 + Math.max(0, ...Object.keys(services[name]?.depends_on ?? {}).map(getDepth));
  return [...Map.groupBy(names, getDepth)]
    .sort(([a], [b]) => a - b)
    .reduce(
      (all, [, level]) => script`${all} && c3x_up --no-start --force-recreate --build -- ${level}`,
      raw(":"),
    );
}

/** Returns a command that starts all services except the given jobs, and waits for them. */
function startServices(model: Model, isSkipped = (_job: string) => false): Script {
  const all = Object.keys(model.services);
  const started = all.filter((service) => !(isJob(model, service) && isSkipped(service)));
  return script`c3x_start ${started.length < all.length ? ["--no-deps", "--", ...started] : []} &&
  c3x_check ${all.filter((service) => !isJob(model, service))}`;
}

/**
 * Returns the operation that changes the services and waits for them. If that fails, it restores the previous files, if
 * they were different, and the services that had been running. Like `restore_on_failure`, it then checks their health again.
 */
export function bringUp(
  project: Project & { readonly wait_timeout: number },
  model: Model,
  changes: readonly ServiceChange[],
  facts: ComposeFacts,
): Operation {
  const { name, directory, wait_timeout } = project;
  const replaced = changes.filter(({ action }) => action.endsWith("create")).map(({ service }) => service);
  // `--wait` accepts a container without a health check that exits immediately. `ps` also lists those of `compose run`.
  // `--remove-orphans` spares the services of inactive profiles, and `rm` only fails for the orphans.
  const text = script`${prepareCompose(name, directory, facts.engine)}
c3x_files() { c3x_compose -f compose.yaml "$@"; }
c3x_up() { c3x_files up -d --quiet-pull --remove-orphans "$@" </dev/null >&2; }
c3x_containers() { c3x_files ps -aq "$@" 2>/dev/null; }
c3x_remove() { for c3x_service do c3x_files rm -sf -- "$c3x_service" </dev/null >/dev/null 2>&1 || :; done; }
c3x_start() { c3x_up --no-recreate --wait --wait-timeout ${String(wait_timeout)} "$@" && sleep 1; }
c3x_check() {
  c3x_containers --status exited --status restarting -- "$@" |
    xargs ${facts.engine} container inspect --format '{{index .Config.Labels "com.docker.compose.oneoff"}}' 2>/dev/null |
    grep -q False || return 0
  echo 'a container exited within one second of starting' >&2
  return 1
}
c3x_remove ${changes.filter(({ action }) => action === "remove").map(({ service }) => service)}
c3x_before=$(c3x_containers)
rm -f ${logPath(directory)}
c3x_output=$(
  exec 2>&1
  ${recreateServices(model, replaced)} && ${startServices(model)} && exit 0
  c3x_files logs --tail 8 -- ${replaced}
  exit 1
) && exit 0
(umask 077; printf '%s\n' "$c3x_output" | tee ${logPath(directory)} >&2)
${restoreProject(project, model, replaced, facts)}`;
  return {
    ...engineOperation("start the services", text, exitStatusAdvice),
    work: `compose ${name}`,
    isCompound: true,
  };
}

const exitStatusAdvice =
  "Exit status 3 means that an image is unavailable, or that a service did not start or become healthy. With status 4, the previous files were then restored, and the services are healthy again. With status 5, the files were restored, but the services are still not healthy. With status 6, the files were restored, but no services were started from them. The output is saved in conn3x-failure.log in the project's directory.";

function restoreProject(
  { directory }: Project,
  model: Model,
  replaced: readonly string[],
  { current, planned, files, containers }: ComposeFacts,
): Script {
  const { content, variables } = getProjectTexts(files);
  const isFirst = containers.length === 0 && content === "" && ["", model.variables].includes(variables);
  if (planned === undefined || isFirst) return raw("exit 3");
  const paths = getProjectPaths(directory);
  const restoreFiles = lines([
    raw("c3x_after=$(c3x_containers)"),
    ...(model.variables === variables ? [] : [restoreFile(paths.variables, files.variables)]),
    restoreFile(paths.content, files.content),
  ]);
  if (containers.length === 0)
    return lines([raw("c3x_files down </dev/null >/dev/null 2>&1"), restoreFiles, raw("exit 6")]);
  if (typeof current !== "object") return lines([restoreFiles, restoreAdoptedServices(containers)]);
  const previous = replaced.filter((service) => service in current.services);
  return lines([
    restoreFiles,
    script`c3x_remove ${replaced.filter((service) => !previous.includes(service))}`,
    // A failed pull or build has not touched any container.
    script`{
{ [ "$c3x_after" = "$c3x_before" ] || { ${recreateServices(current, previous)}; }; } &&
  c3x_up --no-start --no-recreate && ${startServices(current, (job) => job in model.services && !previous.includes(job))}
} 2>/dev/null && exit 4
exit 5`,
  ]);
}

/** Returns a script that starts the services that were running, from the files that their containers name in labels. */
function restoreAdoptedServices(containers: readonly ProjectContainer[]): Script {
  const running = containers.filter(({ State }) => State.Status === "running");
  const listPaths = (one: ProjectContainer, label: string) =>
    getLabel(one, `project.${label}`)
      .split(",")
      .filter(Boolean)
      .map((path) => posix.resolve("/", getLabel(one, "project.working_dir"), path));
  // A container that is older than an override file does not name it.
  const [source] = running.toSorted(
    (a, b) => listPaths(b, "config_files").length - listPaths(a, "config_files").length,
  );
  const configs = source ? listPaths(source, "config_files") : [];
  if (source === undefined || configs.length === 0) return raw("exit 6");
  const directory = getLabel(source, "project.working_dir");
  const variables = listPaths(source, "environment_file");
  const options = [
    ...configs.flatMap((path) => ["-f", path]),
    ...variables.flatMap((path) => ["--env-file", path]),
  ];
  return script`${requirePrivate("object", [...configs, ...variables, getProjectPaths(directory).variables])} 2>/dev/null || exit 6
c3x_directory=${directory}
set -- ${[...new Set(running.map((one) => getLabel(one, "service")))]}
c3x_files() { c3x_compose ${options} "$@"; }
{
{ [ "$c3x_after" = "$c3x_before" ] || c3x_up --no-start -- "$@"; } && c3x_start -- "$@" && c3x_check "$@"
} 2>/dev/null && exit 4
exit 5`;
}

/** Like the write that it undoes, this follows a symbolic link. The path rule has checked its target. */
function restoreFile(path: string, { content, file }: TextFile): Script {
  if (content === undefined || file === undefined) return script`rm -f ${path}`;
  // A script is UTF-8, which a handwritten file may not be.
  const escaped = content
    .toString("latin1")
    .replace(/[\\\x80-\xff]/g, (byte) => `\\0${byte.charCodeAt(0).toString(8)}`);
  return script`c3x_path=$(readlink -f ${path}) && c3x_copy=$c3x_path.conn3x-old && (
  umask 077; cp -p "$c3x_path" "$c3x_copy" 2>/dev/null; printf %b ${escaped} >"$c3x_copy" || exit
  chown ${`${file.uid}:${file.gid}`} "$c3x_copy" 2>/dev/null; chmod ${file.mode.toString(8)} "$c3x_copy"
) && mv -f "$c3x_copy" "$c3x_path" || exit 3`;
}

/** Returns the operations that remove the containers, networks and files. Compose finds the objects by their labels. */
export function removeProject(
  { name, directory }: Project,
  { engine, files }: ComposeFacts,
): readonly Operation[] {
  const paths = getProjectPaths(directory);
  return [
    engineOperation(
      "remove the services",
      script`${prepareCompose(name, "/", engine)}
c3x_compose down --remove-orphans </dev/null && rm -f ${logPath(directory)}`,
    ),
    ...(isManaged(getProjectTexts(files).variables)
      ? removeText(files.variables, systemFile(paths.variables))
      : []),
    ...removeText(files.content, systemFile(paths.content)),
  ];
}
