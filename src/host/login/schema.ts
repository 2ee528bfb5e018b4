/** @module Defines the schemas of the SSH connection settings for target hosts and jump hosts. */
import {
  type AttributeSchema,
  type BlockSchema,
  bool,
  dynamic,
  number,
  ofType,
  oneOf,
  type Show,
  string,
  stringList,
} from "../../values/schema/schema.ts";
import { listOf, mapOf, stringType } from "../../values/type.ts";
import { validateHostName, validateUserName } from "../shell/validate-host-and-user.ts";
import { checkAvailable, withUnavailableSetting } from "./unavailable-setting.ts";

/** Validates a duration in seconds, which must not be negative. */
const checkSeconds = (value: number) => (value >= 0 ? undefined : "must be a non-negative number of seconds");

/**
 * Validates a host address, which must not include a user or port. An empty address is rejected because it would
 * connect to the local machine.
 */
function validateAddress(address: string, show: Show): string | undefined {
  const bad = validateHostName(address);
  if (bad !== undefined) return bad;
  if (address.includes("@"))
    return `must not include a user name. Use the user setting instead${show(`, and set address to "${address.split("@").at(-1)}"`)}`;
  const port = /^([^:[\]]+):(\d+)$/.exec(address);
  return port === null
    ? undefined
    : `must not include a port. Use the port setting instead${show(`: port = ${port[2]} and address = "${port[1]}"`)}`;
}

/** Validates `proxy_jump`, and returns the problem with the first entry that ssh(1) would reject. */
function validateProxyJump(jump: string, show: Show): string | undefined {
  if (jump.toLowerCase() === "none") return undefined;
  const form = 'must be a comma-separated list of [user@]host[:port] entries, or "none"';
  for (const jumpHost of jump.split(",")) {
    const parts = /^(?:ssh:\/\/)?(?:(.+)@)?(?:\[([^\]\s]+)\]|([^:@/\s]+))(?::(\d+))?\/?$/.exec(
      jumpHost.trim(),
    );
    if (parts === null) return `${form}${show(`, but it contains "${jumpHost.trim()}"`)}`;
    const [, user, bracketed, plain, written] = parts;
    const badUser = user === undefined ? undefined : validateUserName(user);
    if (badUser !== undefined) return `has an invalid user name, which ${badUser}`;
    const badHost = validateHostName(bracketed ?? plain!);
    if (badHost !== undefined) return `has an invalid host name, which ${badHost}`;
    const port = Number(written ?? 22);
    if (port < 1 || port > 65535) return `must use ports from 1 to 65535${show(`, not ${port}`)}`;
  }
  return undefined;
}

/**
 * Creates the schema of a setting that lists SSH algorithms.
 *
 * @param keyword the equivalent keyword in ssh_config(5)
 * @param purpose the use of the algorithms, such as `key exchange`
 */
const algorithms = (keyword: string, purpose: string): AttributeSchema =>
  string({
    optional: true,
    hostEffect: false,
    description: `The algorithms that are allowed for ${purpose}, in the syntax of \`${keyword}\` in \`ssh_config\`, such as \`a,b\` or \`+a\`. Defaults to OpenSSH's list without SHA-1. Allowing a weaker algorithm causes a warning.`,
    check: (list) =>
      /^(?![-+^]$)[!-+\--~]+(,[!-+\--~]+)*$/.test(list)
        ? undefined
        : "must be a comma-separated list of algorithm names",
  });

/** Validates names or IDs of accounts. Scripts receive them as one colon-separated string. */
const checkAccounts = (accounts: readonly string[]) =>
  accounts.every((account) => /^[^-:,\p{Cc}][^:,\p{Cc}]*$/u.test(account))
    ? undefined
    : (checkAvailable(accounts) ?? 'must have one name or numeric ID in each element, such as ["app", "33"]');

/** The SSH settings that apply to both the target host and jump hosts. */
const loginSettings: Readonly<Record<string, AttributeSchema>> = {
  port: number({
    optional: true,
    description: "The TCP port of the SSH server. Defaults to 22.",
    check: (port, show) =>
      Number.isInteger(port) && port >= 1 && port <= 65535
        ? undefined
        : `must be a whole number from 1 to 65535${show(`, not ${port}`)}`,
  }),
  user: string({
    optional: true,
    hostEffect: false,
    description: "The user to log in as. Defaults to the user who runs Conn3x.",
    check: validateUserName,
  }),
  private_key_file: string({
    optional: true,
    hostEffect: false,
    description:
      "The path of the private key file on the controller. By default, Conn3x tries `id_ed25519`, `id_ecdsa` and `id_rsa` in `~/.ssh`.",
  }),
  private_key: string({
    optional: true,
    sensitive: true,
    hostEffect: false,
    description:
      "The contents of the private key, in OpenSSH or PEM format. The state stores it only if it is set directly on a resource, and not in a circuit.",
  }),
  passphrase: string({
    optional: true,
    sensitive: true,
    hostEffect: false,
    description: "The passphrase of the private key. The state treats it like `private_key`.",
  }),
  password: string({
    optional: true,
    sensitive: true,
    hostEffect: false,
    description: "The SSH login password. The state treats it like `private_key`.",
  }),
  certificate_file: string({
    optional: true,
    hostEffect: false,
    description:
      "The path of the SSH user certificate (`…-cert.pub`) on the controller. If set, Conn3x uses the `openssh` transport. It also uses that transport if it finds a certificate next to `private_key_file`.",
  }),
  agent: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to authenticate with the keys in the SSH agent at `SSH_AUTH_SOCK`. Defaults to true.",
  }),
  identities_only: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to offer only the configured keys, even if the SSH agent holds other keys. Defaults to false.",
  }),
  host_key: string({
    optional: true,
    hostEffect: false,
    description:
      "The expected host key, either as a public key such as `ssh-ed25519 AAAA…` or as a `SHA256:…` fingerprint. Any other host key is rejected.",
  }),
  known_hosts_file: string({
    optional: true,
    hostEffect: false,
    description: "The path of the known hosts file on the controller. Defaults to `~/.ssh/known_hosts`.",
    check: checkAvailable,
  }),
  host_key_checking: oneOf(["strict", "accept-new", "off"], {
    optional: true,
    hostEffect: false,
    description:
      "The policy for verifying host keys. `strict` (the default) rejects unknown keys, `accept-new` adds them to the known hosts file, and `off` accepts any key. Both `strict` and `accept-new` reject a key that has changed.",
  }),
  host_key_algorithms: algorithms("HostKeyAlgorithms", "host keys"),
  kex_algorithms: algorithms("KexAlgorithms", "key exchange"),
  ciphers: algorithms("Ciphers", "encryption"),
  macs: algorithms("MACs", "message authentication"),
  pubkey_accepted_algorithms: algorithms("PubkeyAcceptedAlgorithms", "public key authentication"),
  required_rsa_size: number({
    optional: true,
    hostEffect: false,
    description:
      "The minimum size of RSA keys in bits, for both host keys and user keys. Defaults to 2048. A lower value causes a warning.",
    check: (bits, show) =>
      Number.isInteger(bits) && bits >= 1024
        ? undefined
        : `must be a whole number of at least 1024${show(`, not ${bits}`)}`,
  }),
};

/** The schema of a `bastion` block, which configures one jump host. */
const bastionBlock: BlockSchema = {
  description:
    "Configures a jump host that Conn3x connects through. Add one block for each hop, in connection order. The port and user default to the values in the `ssh_config` file, or else to 22 and the user in the `ssh` settings. All other settings are inherited from the `ssh` settings, except `password`, `host_key`, the algorithm lists and the settings that turn off host key checking.",
  repeated: true,
  oneOf: "jump path",
  hostEffect: false,
  attributes: {
    address: string({
      required: true,
      description:
        "The host name or IP address of the jump host, as seen from the previous hop, or a `Host` alias from the `ssh_config` file.",
      check: validateAddress,
    }),
    ...loginSettings,
  },
  blocks: {},
};

/**
 * The schema of the `ssh` block, which holds the connection settings. It is the same in resources, `circuit` blocks,
 * steps and the provider configuration.
 */
export const sshBlock: BlockSchema = {
  description:
    "Configures how Conn3x connects and logs in to the host. Omitted settings default to the values in the provider's `ssh` block. The controller is the machine that runs Conn3x.",
  attributes: {
    address: string({
      optional: true,
      description: "The host name or IP address to connect to, or a `Host` alias from the `ssh_config` file.",
      check: validateAddress,
    }),
    host_id: string({
      optional: true,
      hostEffect: false,
      description:
        "An identifier of the machine, such as its cloud instance ID. If the value changes or is known only after apply, the plan creates every object again and leaves the old machine alone. Adding or removing the setting does not change the host.",
    }),
    ...loginSettings,
    // Unlike most SSH settings, this one can change which machine is managed, because another file may map the same
    // alias to a different address.
    ssh_config_file: string({
      optional: true,
      description:
        "The path of the `ssh_config` file on the controller. Conn3x interprets the file as `ssh` does, and the settings in this block take precedence over it. Set it to `none` to read no file. Defaults to `~/.ssh/config` and `/etc/ssh/ssh_config`.",
      check: checkAvailable,
    }),
    proxy_jump: string({
      optional: true,
      oneOf: "jump path",
      hostEffect: false,
      description:
        "A comma-separated list of jump hosts in the `[user@]host[:port]` format of `ssh -J`, or `none` to connect directly. Each jump host uses its own settings from the `ssh_config` file. It inherits any other settings from this block, except `password`, `host_key`, the algorithm lists and the settings that turn off host key checking.",
      check: validateProxyJump,
    }),
    proxy_command: string({
      optional: true,
      oneOf: "jump path",
      hostEffect: false,
      description:
        "A command to run on the controller, whose standard input and output carry the SSH connection, like `ProxyCommand` in `ssh_config`. Set it to `none` to connect directly.",
      check: checkAvailable,
    }),
    exec_command: stringList({
      optional: true,
      hostEffect: false,
      description:
        'A program on the controller and its arguments that run a command on the host, such as `["podman", "exec", "-i", "%h"]` or `["chroot", "%h"]`. Conn3x appends `/bin/sh -c` and a script, and does not use SSH. `%h` stands for the address and `%r` for the user. The program must pass on the three standard streams and the exit status.',
      check: ([program]) =>
        program === "" ? "must start with the name of a program" : checkAvailable(program),
    }),
    connect_timeout: number({
      optional: true,
      hostEffect: false,
      description: "The timeout in seconds for connecting and logging in. Defaults to 10.",
      check: checkSeconds,
    }),
    retries: number({
      optional: true,
      hostEffect: false,
      description:
        "The maximum number of times to retry a failed connection. The delay between attempts increases, and retries stop when `connect_timeout` expires. By default, Conn3x retries only if the server closes the connection before the key exchange, as a busy sshd does when it reaches `MaxStartups`. A positive number also retries refused connections, and 0 disables retries.",
      check: (count, show) =>
        Number.isInteger(count) && count >= 0
          ? undefined
          : `must be a whole number of at least 0${show(`, not ${count}`)}`,
    }),
    command_timeout: number({
      optional: true,
      hostEffect: false,
      description: "The timeout in seconds for a single command. The default, 0, means none.",
      check: checkSeconds,
    }),
    keepalive: number({
      optional: true,
      hostEffect: false,
      description:
        "The interval in seconds between keep-alive messages. The connection counts as lost after four intervals without a response. Defaults to 15, and 0 disables the messages.",
      check: checkSeconds,
    }),
    become: bool({
      optional: true,
      hostEffect: false,
      description:
        "Whether to use privilege escalation, so that all operations on the host run as `become_user`. Defaults to false.",
    }),
    become_user: string({
      optional: true,
      hostEffect: false,
      description: "The user that operations run as when `become` is true. Defaults to `root`.",
    }),
    become_method: oneOf(["sudo", "doas", "su"], {
      optional: true,
      hostEffect: false,
      description: "The privilege escalation method: `sudo` (the default), `doas` or `su`.",
    }),
    become_password: string({
      optional: true,
      sensitive: true,
      hostEffect: false,
      description:
        "The password for privilege escalation. `sudo` and `doas` require the login user's password, and `su` requires the password of `become_user`. It is sent only once, and only in response to a password prompt. The state treats it like `private_key`.",
    }),
    trusted_users: stringList({
      optional: true,
      hostEffect: false,
      description:
        'The names or IDs of the host\'s users who are trusted like root and the login, or `["*"]` for all users. Conn3x does not refuse a path because they can modify it, so they may be able to gain the privileges of the step. The lists of the provider, the circuit, the host and the step add up.',
      check: checkAccounts,
    }),
    trusted_groups: stringList({
      optional: true,
      hostEffect: false,
      description: "The names or IDs of the host's groups whose members are trusted like `trusted_users`.",
      check: checkAccounts,
    }),
    image: bool({
      optional: true,
      hostEffect: false,
      description:
        "Whether the host is an image that is being built, and not a running system. Units are then enabled but not started, kernel settings are only written, and restarts, reboots and waits are skipped. The provider's `ssh` block does not have this setting. Defaults to false.",
    }),
    transport: withUnavailableSetting(
      oneOf(["ssh2", "openssh", "local"], {
        optional: true,
        hostEffect: false,
        description:
          "The connection method. `ssh2` (the default) uses the built-in SSH client. `openssh` runs the system's `ssh` program, which supports certificates, hardware keys and GSSAPI. `local` manages the controller itself, without SSH.",
      }),
    ),
    login: string({
      optional: true,
      // A circuit also gets this key when it gains a `rollout` block, for example.
      internal: { from: "place", describeEdit: () => "its login or a setting of its circuit" },
      hostEffect: false,
      description:
        "The key of the entry in the provider's `circuit_logins` that contains the secrets for this login, in the form `CIRCUIT/HOST` or `CIRCUIT/HOST/STEP`. It also identifies the host for `on_host_removed`. Conn3x sets it when it compiles a circuit.",
    }),
  },
  blocks: { bastion: bastionBlock },
};

/** The settings that the provider can supply. Each instance stores `image` itself, because it affects how the instance is read. */
const { image: _, ...defaultSettings } = sshBlock.attributes;

/** The schema of the `provider "conn3x"` block. */
export const providerBlock: BlockSchema = {
  description: "The default settings for all resources.",
  attributes: {
    strict_refresh: bool({
      optional: true,
      description:
        "Whether a host or object that the refresh cannot read is an error instead of a warning. Defaults to the environment variable `CONN3X_STRICT_REFRESH`, and otherwise to false.",
    }),
    forget_hosts: ofType(listOf(stringType), {
      optional: true,
      description:
        "The addresses of hosts that no longer exist, each optionally followed by `:PORT`. If Conn3x cannot connect to such a host, destroying an instance only removes it from the state. The environment variable `CONN3X_FORGET_HOSTS` adds a comma-separated list of addresses.",
    }),
    exclude_hosts: ofType(listOf(stringType), {
      optional: true,
      description:
        "The hosts that plans and applies skip without connecting to them. Their changes stay pending. An entry is the name of a host, or an address that is optionally followed by `:PORT`. Use the address for a host of a hand-written resource, of a circuit in a child module, or from the attribute of a resource.",
    }),
    keep_copies: bool({
      optional: true,
      description:
        "Whether a host keeps a private copy of a file before a step overwrites or deletes content that Conn3x did not write. Defaults to true.",
    }),
    copies_max_age: string({
      optional: true,
      description:
        "The age after which a host deletes such a copy, for example `12h` or `90d`. Defaults to `30d`.",
    }),
    copies_max_size: string({
      optional: true,
      description:
        "The total size of the copies that each user keeps on a host, for example `500M`. The oldest copies are deleted to make room, except those from adoptions. Defaults to `1G`.",
    }),
    forget_groups: ofType(listOf(stringType), {
      optional: true,
      description:
        "The inventory groups that no longer exist. By default, a plan that removes objects fails if a group that a host had at the last apply has vanished from the inventory. You can delete the setting after the apply.",
    }),
    ignore_rollouts: bool({
      optional: true,
      description:
        "Whether plain OpenTofu and Terraform may change all hosts of a circuit with a `rollout` block at once. By default, their plan fails if it would change more hosts than the first batch has. `conn3x apply` always follows the rollout.",
    }),
    applying: bool({
      optional: true,
      description:
        "In a `provider` block of your own, set it to `terraform.applying`, so that the provider can distinguish the plan of `tofu apply` from the changes that follow. A root module with compiled circuits already has it.",
    }),
    circuit_awaits_hosts: bool({
      optional: true,
      description:
        "Whether the hosts of a circuit depend on a resource or data source. The plan of a deletion then waits for their steps, which may still declare the object. Conn3x generates it when it compiles circuits.",
    }),
    circuit_rollouts: ofType(mapOf(mapOf(stringType)), {
      optional: true,
      description:
        "The size of the first `batch` and the number of `hosts` of each circuit that has a `rollout` block. Conn3x generates this map when it compiles circuits.",
    }),
    circuit_files: ofType(mapOf(mapOf(stringType)), {
      optional: true,
      description:
        "The current `private_key_file`, `certificate_file` and `known_hosts_file` of the circuits, keyed by `CIRCUIT` or `CIRCUIT/HOST`. Conn3x generates this map when it compiles circuits, so that the paths can differ between runs without updating the instances.",
    }),
    circuit_hosts: ofType(mapOf(mapOf(stringType)), {
      optional: true,
      description:
        'The addresses of the current hosts of each circuit, by name. Values that depend on a resource are null. Conn3x generates this map for `exclude_hosts`, and to recognise a removed host if a step grants access or a circuit sets `on_host_removed = "forget"`.',
    }),
    circuit_forgets: ofType(listOf(stringType), {
      optional: true,
      description:
        'The names of the circuits that set `on_host_removed = "forget"`. Conn3x generates this list when it compiles circuits.',
    }),
    circuit_run_once: ofType(listOf(stringType), {
      optional: true,
      description:
        "The `run_once` steps and modules that must stay on their host. Conn3x generates this list when it compiles circuits.",
    }),
    circuit_run_first: ofType(listOf(stringType), {
      optional: true,
      description:
        "The `run_once` steps and modules that follow the first host of a rollout. Conn3x generates this list when it compiles circuits.",
    }),
    circuit_ready_made: ofType(listOf(stringType), {
      optional: true,
      description:
        "The commands of the ready-made modules, which can safely run again after a rename. Conn3x generates this list when it compiles circuits.",
    }),
    circuit_renamed_hosts: ofType(listOf(stringType), {
      optional: true,
      description:
        "The renamed hosts whose instances the compiled `moved` blocks may not cover. Conn3x generates this list when it compiles circuits.",
    }),
    circuit_groups: ofType(mapOf(mapOf(listOf(stringType))), {
      optional: true,
      description:
        "The address, port and groups of the hosts of each circuit and inventory, by name. Conn3x generates this map when it compiles circuits, so that a renamed group fails a plan that would remove objects.",
    }),
    circuit_secrets: dynamic({
      optional: true,
      description:
        "The sensitive variables and decrypted files of the root module. Conn3x generates this list when it compiles circuits, so that they are masked in the output of every step.",
    }),
    circuit_write_only: ofType(listOf(stringType), {
      optional: true,
      description:
        "The write-only forms that steps use, such as `conn3x_file.secret_content`. Conn3x generates this list when it compiles circuits. An import of such a type stores only a hash of the value on the host.",
    }),
    maintenance_actions: ofType(listOf(stringType), {
      optional: true,
      description:
        "The names of the `before` actions that the configuration declares. Conn3x generates this list when it compiles circuits, so that removing an action from the configuration does not run it.",
    }),
    credentials: dynamic({
      optional: true,
      sensitive: true,
      description:
        "The write-only credentials that a refresh, a deletion or an import needs, in the form `{ NAME = { login_password = … } }`. The `credentials` setting of a resource selects an entry, and an import uses the entry `import`.",
    }),
    circuit_credentials: dynamic({
      optional: true,
      sensitive: true,
      description:
        "The write-only credentials of the circuits' steps, in the same form as `credentials`. Conn3x generates this map when it compiles circuits.",
    }),
    circuit_logins: ofType(mapOf(mapOf(stringType)), {
      optional: true,
      sensitive: true,
      description:
        "The login secrets for the hosts of circuits, keyed by `CIRCUIT/HOST`. Conn3x generates this map when it compiles circuits, so that the secrets are not stored in the state. The `login` setting of an `ssh` block selects an entry.",
    }),
  },
  blocks: { ssh: { ...sshBlock, attributes: defaultSettings } },
};
