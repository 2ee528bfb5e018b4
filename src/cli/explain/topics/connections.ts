import { hcl, shell, type Topic } from "../explanation.ts";

export const connections: Topic = {
  title: "SSH connections and hosts",
  explanations: [
    {
      codes: ["host-key-unknown"],
      title: "The host key is not known",
      cause: [
        "Conn3x verifies host keys in the same way as OpenSSH. By default, it refuses a host whose key is neither in a known hosts file nor in the `host_key` setting.",
      ],
      fix: [
        'Log in once with `ssh`, which adds the key to `~/.ssh/known_hosts`. Alternatively, set `host_key` in the `hosts` entry or the `ssh` block, or set `host_key_checking = "accept-new"` to trust the first key that the host presents.',
        "Before you trust a key, compare its fingerprint with the one on the host's console:",
      ],
      example: shell(
        "# On your machine",
        "ssh-keyscan web1.example.com | ssh-keygen -lf -",
        "# On the host's console",
        "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub",
      ),
      notes: [
        "Conn3x normalises IP addresses before it looks up a host key, so `fd00:0::2` uses the key that is recorded for `fd00::2`.",
        "The `known_hosts_file` setting replaces only your personal known hosts files. As in OpenSSH, `/etc/ssh/ssh_known_hosts` (`GlobalKnownHostsFile`) is still read, and new keys are never recorded there.",
        "If a `@revoked` line or `RevokedHostKeys` applies to a new host, `accept-new` first fetches the host's certificate on a separate connection. It refuses the host if the certificate's key or authority is revoked.",
      ],
    },
    {
      codes: ["host-key-changed"],
      title: "The host key has changed",
      cause: [
        "The host presented a different key from the recorded one. The host may have been reinstalled, its address may now belong to another machine, or an attacker may be intercepting the connection.",
        "Conn3x sent no credentials or commands to this host, and kept its state. Other hosts are still planned and applied.",
      ],
      fix: [
        "Verify the new key first, for example on the host's console. If the configuration sets `host_key`, update that setting. Otherwise, remove the old key from your known hosts file and log in once to record the new key:",
      ],
      example: shell(
        "ssh-keygen -R web1.example.com",
        "# For a port other than 22: ssh-keygen -R '[web1.example.com]:2222'",
        "ssh deploy@web1.example.com true",
      ),
    },
    {
      codes: ["login-refused"],
      title: "SSH authentication failed",
      cause: [
        "The host rejected every credential that Conn3x offered. The message lists the authentication methods and keys that were tried. Conn3x uses the key in `private_key_file`, the keys in your SSH agent, or the default key files in `~/.ssh`.",
      ],
      fix: [
        "Check `user`, which defaults to your local user name, and check that the public key is authorized for that user. Conn3x prompts once for the passphrase of an encrypted key if it runs in a terminal. Otherwise, add the key to your agent or set `passphrase` from a sensitive variable.",
        "To see the host's responses, try the same user and key with OpenSSH:",
      ],
      example: shell("ssh -v -i ~/.ssh/id_ed25519 deploy@web1.example.com true"),
      notes: [
        "If the message mentions an unanswered prompt, the host prompted for something other than the password. For example, it may require a second factor, or a new password because the old one has expired.",
        "If the message reports that a key was accepted, the key is correct, but `AuthenticationMethods` on the host requires a second factor.",
      ],
    },
    {
      codes: ["invalid-login-settings"],
      title: "The login settings cannot be used",
      cause: [
        "Conn3x could not prepare the login. Typical causes are a missing or unreadable key file, an incorrect passphrase, and an empty user name.",
      ],
      fix: [
        "Correct the setting that the message names. Paths refer to the machine that runs Conn3x. As in OpenSSH, `~` is the current user's home directory from the user database, regardless of `HOME`. Under `sudo` it is root's home directory, so use an absolute path:",
      ],
      example: hcl(`ssh {
  user             = "deploy"
  private_key_file = "/home/alice/.ssh/id_ed25519"
}`),
      notes: [
        "An import uses the login settings of the target step if the import ID contains the same host address as that step. When you run OpenTofu or Terraform directly, an import uses only the ID, the `ssh` block of the provider, and `ssh_config`. In that case, copy the key and port from the circuit to one of those places, or skip the import and let a plan adopt the object. An object that is already in the desired state never needs an import.",
      ],
    },
    {
      codes: ["privilege-escalation-refused", "become-password-prompt-unavailable"],
      title: "Privilege escalation failed",
      cause: [
        "With `become = true`, Conn3x starts `/bin/sh` through `sudo`, or through the program that `become_method` selects. This fails if the login user is not allowed to do so, or if a required password is missing or incorrect. A sudoers rule that allows only specific commands is not sufficient.",
      ],
      fix: [
        "If the host requires a password, pass `-ask-become-pass` (short form: -K) to enter it once. That option needs a terminal, so in CI set `become_password` in the `ssh` block from a sensitive variable instead.",
        "To allow `sudo` without a password, add a sudoers rule on the host:",
      ],
      example: { language: "text", text: "deploy ALL=(ALL) NOPASSWD: ALL" },
    },
    {
      codes: ["ssh-algorithms-not-allowed", "weak-ssh-algorithms"],
      title: "The host needs SSH algorithms that are disabled or weak",
      cause: [
        "By default, Conn3x disables SHA-1 algorithms and RSA keys shorter than 2,048 bits. The connection fails if the host offers no allowed algorithm, which usually means that its sshd is old.",
        "Conn3x warns if you enable a weak algorithm with `host_key_algorithms`, `kex_algorithms`, `ciphers`, `macs`, `pubkey_accepted_algorithms`, `required_rsa_size` or their equivalents in `ssh_config`.",
      ],
      fix: [
        "Upgrade sshd if you can. Otherwise, enable the algorithm for this host only, with the setting that the message names, and remove the setting after the upgrade:",
      ],
      example: hcl(`ssh {
  host_key_algorithms = "+ssh-rsa"
}`),
      notes: ['A host that offers only post-quantum key exchange requires `transport = "openssh"`.'],
    },
    {
      codes: ["ssh-config-setting-ignored"],
      title: "A keyword in ssh_config is not supported",
      cause: [
        "Conn3x has a built-in SSH client that reads `~/.ssh/config`. The file contains a keyword that this client does not support, so the keyword has no effect.",
      ],
      fix: [
        'No action is required if the connection works. To skip the file entirely, set `ssh_config_file = "none"`. If the connection depends on that keyword, use your system\'s `ssh` program, which supports the whole file:',
      ],
      example: hcl(`ssh {
  transport = "openssh"
}`),
    },
    {
      codes: ["host-unreachable"],
      title: "The host is unreachable",
      cause: [
        "Conn3x could not connect to the host. A plan continues with the stored state and reports in its last line that the host was not read, so the host never counts as up to date. An apply fails for this host and continues with the others.",
      ],
      fix: [
        "Check the address, the port, any bastion hosts, and the firewalls in between. For a slow network, increase `connect_timeout`, which defaults to 10 seconds. To test the connection to one host, run:",
      ],
      example: shell("conn3x run -limit=web1 -- true"),
    },
    {
      codes: ["command-timeout"],
      title: "A command or query timed out",
      cause: [
        "A command exceeded the `timeout` of its step or the `command_timeout` of the `ssh` block, or one of Conn3x's own requests exceeded its built-in time limit. If reading a host times out, Conn3x uses its stored state and does not read it again in the same run.",
      ],
      fix: [
        "Check whether the host is overloaded or the command is stuck. If the work needs more time, increase the step's `timeout`, or set a limit in seconds for the host:",
      ],
      example: hcl(`ssh {
  command_timeout = 900
}`),
      guide: "reference/language.md",
    },
    {
      codes: ["host-output-too-large"],
      title: "The host sent too much output",
      cause: [
        "Conn3x accepts at most 16 MiB in one response from a host, unless it has requested larger content. The limit also applies to data that the host sends without a request. A command fails if its output exceeds the limit.",
        "If the error concerns the whole host, the server may not be sshd, or the host may be compromised. Conn3x sends no further requests to it in this run.",
      ],
      fix: ["Redirect the output of a verbose command to a file on the host:"],
      example: shell("/opt/shop/bin/reindex >/var/log/shop-reindex.log 2>&1"),
    },
    {
      codes: ["machine-changed"],
      title: "The host was replaced or reinstalled",
      cause: [
        "The host's `/etc/machine-id` differs from the one in the state. Either the host was reinstalled, or its address now belongs to another machine.",
        "Conn3x treats the host as new. It creates all objects again, and runs commands, reboots and handlers again. Files that already exist on the new machine are adopted, and are kept when their steps are removed.",
      ],
      fix: [
        "If you expected a new machine, apply the plan. Otherwise, check which machine has this address before you apply:",
      ],
      example: shell("conn3x run -limit=web1 -- hostname"),
      notes: [
        "Conn3x cannot detect the change on hosts without `/etc/machine-id`, or between clones that share a machine ID.",
      ],
    },
    {
      codes: ["host-address-changed"],
      title: "The address of a host has changed",
      cause: [
        "The host's objects were created at a different address. If the new address belongs to another machine, the objects on the old machine stay there and are no longer managed.",
      ],
      fix: [
        "If it is still the same machine, apply the plan. To clean up the old machine, restore the old address, destroy the host's objects, and then change the address again:",
      ],
      example: shell("conn3x destroy -limit=web1"),
      notes: ["To change the name of a host rather than its address, add a `moved` block to its circuit."],
    },
    {
      codes: ["duplicate-machine"],
      title: "Two hosts are the same machine",
      cause: [
        "Two host names or addresses lead to the same machine. Steps and handlers that apply to both hosts run twice on it, and may revert each other's changes.",
      ],
      fix: ["List the machine only once in `hosts`. To find hosts that share a machine ID, run:"],
      example: shell("conn3x run -- cat /etc/machine-id"),
      notes: ["This check skips hosts that you reach through a forwarded port on `127.0.0.1`."],
    },
    {
      codes: ["removed-host-unreachable"],
      title: "A removed host is unreachable",
      cause: [
        "You removed a host from `hosts`, so Conn3x plans to destroy its objects. The host is unreachable, so the apply will fail.",
      ],
      fix: [
        "If the outage is temporary, apply when the host is back. If the host is gone permanently, remove each of its instances with `conn3x state rm ADDRESS`. To drop removed hosts from the state automatically when they are unreachable, add this argument to the circuit:",
      ],
      example: hcl('on_host_gone = "forget"'),
    },
  ],
};
