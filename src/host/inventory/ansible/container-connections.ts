/**
 * @module Maps Ansible's connection plug-ins for containers to `exec_command`. The variables are those in the documentation
 * of `containers.podman`, `community.docker`, `community.general` and `kubernetes.core`.
 */
import { splitShellWords } from "./split-shell-words.ts";

/** The variables of one host, without the prefix `ansible_PLUGIN_`. */
interface PluginVariables {
  /** Returns the value of the first of these variables that is set. */
  readonly get: (...names: readonly string[]) => string | undefined;
  /** Returns the command-line option `--NAME=VALUE` for the first of these variables that is set. */
  readonly option: (...names: readonly string[]) => readonly string[];
  /** Returns the words of `extra_args`. */
  readonly extraArguments: () => readonly string[];
  /** The option that selects the user, if the host has one. */
  readonly userOption: () => readonly string[];
}

type CommandBuilder = (variables: PluginVariables) => readonly string[];

const containerEngine =
  (program: string): CommandBuilder =>
  ({ get, extraArguments, userOption }) => [
    get("executable") ?? program,
    ...extraArguments(),
    "exec",
    "-i",
    ...userOption(),
    get("host") ?? "%h",
  ];

const systemContainers =
  (program: string): CommandBuilder =>
  ({ get, option }) => [
    program,
    ...option("project"),
    "exec",
    "-T",
    `${get("remote") ?? "local"}:${get("host") ?? "%h"}`,
    "--",
  ];

const commandBuilders = new Map<string, CommandBuilder>([
  ["podman", containerEngine("podman")],
  ["docker", containerEngine("docker")],
  ["buildah", ({ get, userOption }) => ["buildah", "run", ...userOption(), "--", get("host") ?? "%h"]],
  ["incus", systemContainers("incus")],
  ["lxd", systemContainers("lxc")],
  [
    "kubectl",
    ({ get, option }) => [
      "kubectl",
      ...option("kubeconfig", "config"),
      ...option("context"),
      ...option("namespace"),
      "exec",
      "-i",
      get("pod") ?? "%h",
      ...option("container"),
      "--",
    ],
  ],
  ["chroot", ({ get }) => [get("exe") ?? "chroot", "%h"]],
]);

export const containerPlugins: readonly string[] = [...commandBuilders.keys()];

/**
 * Builds the `exec_command` for one of {@link containerPlugins}.
 *
 * @param variables the host's variables that start with `ansible_PLUGIN_`, without that prefix
 * @param user the value of `ansible_user`
 * @returns the command, or the name of a variable that it cannot express. Omitting one could select another container.
 */
export function buildExecCommand(
  plugin: string,
  variables: ReadonlyMap<string, string>,
  user: string | undefined,
  location: string,
): readonly string[] | string {
  const unused = new Set(variables.keys());
  const escapeTokens = (text: string | undefined) => text?.replaceAll("%", "%%");
  const get = (...names: readonly string[]): string | undefined => {
    for (const name of names) unused.delete(name);
    return escapeTokens(names.map((name) => variables.get(name)).find(Boolean));
  };
  const toOption = (name: string, value: string | undefined) => (value ? [`--${name}=${value}`] : []);
  const command = commandBuilders.get(plugin)!({
    get,
    option: (...names) => toOption(names[0]!, get(...names)),
    extraArguments: () => splitShellWords(get("extra_args") ?? "", location),
    userOption: () => toOption("user", get("user") ?? escapeTokens(user)),
  });
  const [unsupported] = unused;
  return unsupported === undefined ? command : `ansible_${plugin}_${unsupported}`;
}
