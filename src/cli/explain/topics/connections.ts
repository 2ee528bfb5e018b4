import { type ExplanationTopic, hcl, shell } from "../explanation.ts";

export const connections: ExplanationTopic = {
  title: "SSH connections and hosts",
  explanations: [
    {
      codes: ["host-key-unknown"],
      title: "The host key is not known",
      cause: [
        "Conn3x verifies host keys in the same way as OpenSSH. By default, it refuses a host whose key is neither in a known hosts file nor in the `host_key` setting.",
      ],
      fix: [
        'Log in once with `ssh`, which adds the key to `~/.ssh/known_hosts`. Alternatively, set `host_key` in the `hosts` entry or the `ssh` block. To trust the first key that a host presents, set `host_key_checking = "accept-new"`.',
        "Before you trust a key, compare its fingerprint with the one on the host's console:",
      ],
      example: shell(
        "# On your machine",
        "ssh-keyscan web1.example.org | ssh-keygen -lf -",
        "# On the host's console",
        "ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub",
      ),
      notes: [
        "Conn3x normalises IP addresses before it looks up a host key, so `fd00:0::2` uses the key that is recorded for `fd00::2`.",
        "The `known_hosts_file` setting replaces only your personal known hosts files. Like OpenSSH, Conn3x still reads the system-wide file `/etc/ssh/ssh_known_hosts` (`GlobalKnownHostsFile`), but never adds keys to it.",
        "With `host_key_checking = \"accept-new\"`, Conn3x also checks new hosts for revoked keys. If a `@revoked` line or the `RevokedHostKeys` option applies to the host, Conn3x first fetches the host's certificate over a separate connection. The host is refused if the certificate's key or its certificate authority has been revoked.",
      ],
    },
    {
      codes: ["host-key-changed"],
      title: "The host key has changed",
      cause: [
        "The host presented a different key from the recorded one. The host may have been reinstalled, its address may now belong to another machine, or an attacker may be intercepting the connection.",
        "Conn3x did not send any credentials or commands to this host, and the host's resources remain in the state. The run continues on the other hosts.",
      ],
      fix: [
        "Verify the new key first, for example on the host's console. If the configuration sets `host_key`, update that setting. Otherwise, remove the old key from your known hosts file and log in once to record the new key:",
      ],
      example: shell(
        "ssh-keygen -R web1.example.org",
        "# For a port other than 22: ssh-keygen -R '[web1.example.org]:2222'",
        "ssh deploy@web1.example.org true",
      ),
    },
    {
      codes: ["login-refused"],
      title: "SSH authentication failed",
      cause: [
        "The host rejected every credential that Conn3x offered. The message lists the authentication methods and keys that were tried. Conn3x uses the key in `private_key_file`, the keys in your SSH agent, or the default key files in `~/.ssh`.",
      ],
      fix: [
        "Check the `user` setting, which defaults to your local user name. Make sure that your public key is authorized for that user on the host.",
        "If the private key is encrypted, Conn3x prompts once for its passphrase. The prompt requires a terminal, so in CI add the key to an SSH agent or set `passphrase` from a sensitive variable.",
        "To see the host's responses, try the same user and key with OpenSSH:",
      ],
      example: shell("ssh -v -i ~/.ssh/id_ed25519 deploy@web1.example.org true"),
      notes: [
        "If the error message mentions an unanswered prompt, the host requested input other than the password. For example, the host may require a second factor, or your password may have expired.",
        "If the error message reports that a key was accepted, your key is correct. The login failed because the `AuthenticationMethods` setting of sshd requires a second factor.",
      ],
    },
    {
      codes: ["invalid-login-settings"],
      title: "The login settings cannot be used",
      cause: [
        "Conn3x could not prepare the login. Typical causes are a missing or unreadable key file, an incorrect passphrase, and an empty user name.",
      ],
      fix: [
        "Correct the setting that is named in the error message. Key file paths refer to the machine that runs Conn3x. As in OpenSSH, `~` expands to your home directory from the user database, and `HOME` is ignored. If you run Conn3x with `sudo`, `~` is root's home directory, so use an absolute path:",
      ],
      example: hcl(`ssh {
  user             = "deploy"
  private_key_file = "/home/alice/.ssh/id_ed25519"
}`),
      notes: [
        "When you import an object, Conn3x logs in with the settings of the target step, provided that the import ID contains the same host address as the step.",
        "If you run OpenTofu or Terraform directly, an import cannot use the step's login settings. It uses only the import ID, the provider's `ssh` block and your `ssh_config` file, so specify the key and port there. Alternatively, skip the import and let Conn3x adopt the existing object. You never need to import an object that is already in the desired state.",
      ],
    },
    {
      codes: ["privilege-escalation-refused", "become-password-prompt-unavailable"],
      title: "Privilege escalation failed",
      cause: [
        "With `become = true`, Conn3x starts `/bin/sh` through `sudo`, or through the program that `become_method` selects. Privilege escalation fails if the login user is not allowed to start that shell, or if a required password is missing or incorrect. A sudoers rule that allows only specific commands is not sufficient.",
      ],
      fix: [
        "If the host requires a password, pass `-ask-become-pass`, and Conn3x prompts for the password once. The prompt requires a terminal. In CI, set `become_password` in the `ssh` block from a sensitive variable instead.",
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
        "Upgrade sshd if you can. Until then, enable the algorithm for the affected host only. The error message names the setting to use, for example:",
      ],
      example: hcl(`ssh {
  host_key_algorithms = "+ssh-rsa"
}`),
      notes: ['A host that offers only the sntrup761 key exchange requires `transport = "openssh"`.'],
    },
    {
      codes: ["ssh-config-setting-ignored"],
      title: "A keyword in ssh_config is not supported",
      cause: [
        "Conn3x has a built-in SSH client that reads `~/.ssh/config`. The file contains a keyword that this client does not support, so the keyword has no effect.",
      ],
      fix: [
        'No action is required if the connection works. To stop Conn3x from reading `~/.ssh/config`, set `ssh_config_file = "none"`. If you need the unsupported keyword, switch to your system\'s `ssh` program, which supports all keywords:',
      ],
      example: hcl(`ssh {
  transport = "openssh"
}`),
    },
    {
      codes: ["host-unreachable"],
      title: "The host is unreachable",
      cause: [
        "Conn3x could not connect to the host. A plan continues with the host's stored state, but does not report the host as up to date. Instead, the last line of the plan notes that the host could not be read. An apply fails for this host and continues on the other hosts.",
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
        "A command ran for longer than the `timeout` of its step or the `command_timeout` of the `ssh` block. This error also occurs if one of Conn3x's internal queries exceeds its built-in time limit.",
        "If a timeout occurs while Conn3x is reading a host, Conn3x uses the host's stored state and does not try to read the host again in the same run.",
      ],
      fix: [
        "Check whether the host is overloaded or the command is stuck. If a step needs more time, increase its `timeout`. To extend the built-in time limits, set `command_timeout` in seconds. This setting also limits commands that have no other timeout:",
      ],
      example: hcl(`ssh {
  command_timeout = 900
}`),
      guide: "guides/connections.md",
    },
    {
      codes: ["host-output-too-large"],
      title: "The host sent too much output",
      cause: [
        "Conn3x accepts at most 16 MiB in a single response from a host, except when it reads content that is expected to be larger. A read, such as a `query`, and `conn3x run` fail if their output exceeds this limit. A `command` step or handler does not fail, because Conn3x keeps only the end of its output. The same limit applies to unsolicited data from the host.",
        "If the error is reported for the whole host rather than for one command, the server may not be sshd, or the host may be compromised. Conn3x sends no further requests to that host during the run.",
      ],
      fix: ["Filter the output on the host, or redirect it to a file:"],
      example: shell("/opt/shop/bin/reindex >/var/log/shop-reindex.log 2>&1"),
      notes: [
        "`conn3x fetch` has its own limit for the files of one host, which you can change with `-max-size`.",
      ],
    },
    {
      codes: ["machine-changed"],
      title: "The host was replaced or reinstalled",
      cause: [
        "The host's `/etc/machine-id` differs from the one in the state. Either the host was reinstalled, or its address now belongs to another machine.",
        "Conn3x treats the host as new, so it creates all objects again and repeats all commands, reboots and handlers. If a managed file already exists on the new machine, Conn3x adopts the file. By default, an adopted file stays on the host when you remove its step.",
      ],
      fix: [
        "If you expected a new machine, apply the plan. Otherwise, check which machine has this address before you apply:",
      ],
      example: shell("conn3x run -limit=web1 -- hostname"),
      notes: [
        "Conn3x cannot detect a replaced machine if the host has no `/etc/machine-id`, or if the new machine is a clone with the same machine ID and the same address or host key. Set `host_id` for such hosts.",
      ],
    },
    {
      codes: ["host-address-changed"],
      title: "The address of a host has changed",
      cause: [
        "The host's address has changed since Conn3x created objects on it. If the new address belongs to a different machine, the existing objects stay on the old machine and are no longer managed.",
      ],
      fix: [
        "If both addresses belong to the same machine, apply the plan. Otherwise, you may want to clean up the old machine first. Restore the old address in the configuration, destroy the host's objects, and then switch to the new address:",
      ],
      example: shell("conn3x destroy -limit=web1"),
      notes: ["To change the name of a host rather than its address, add a `moved` block to its circuit."],
    },
    {
      codes: ["duplicate-machine"],
      title: "Two hosts are the same machine",
      cause: [
        "Two host names or addresses refer to the same machine. Steps and handlers that apply to both hosts run twice on that machine, and may revert each other's changes.",
        "If one of the hosts is being removed, the plan fails, because the removal would delete the objects of the other one.",
      ],
      fix: [
        'List the machine only once in `hosts`. Add a `moved` block if you have renamed the host, or set `on_host_removed = "forget"` while you remove a second name. To find hosts that share a machine ID, run:',
      ],
      example: shell("conn3x run -- cat /etc/machine-id"),
      notes: [
        "Conn3x omits the warning if both hosts use a loopback address such as `127.0.0.1`, because it assumes that you set up port forwarding on purpose.",
      ],
    },
    {
      codes: ["removed-host-unreachable"],
      title: "A removed host is unreachable",
      cause: [
        "You removed a host from `hosts`, so Conn3x plans to destroy the objects that it manages on that host. The apply will fail because the host is unreachable.",
      ],
      fix: [
        "If the outage is temporary, apply when the host is reachable again. If the host no longer exists, set the environment variable `CONN3X_FORGET_HOSTS` to its address and apply again.",
        "If your machines are usually deleted first, Conn3x can forget every removed host without connecting to it. To do so, add this argument to the circuit:",
      ],
      example: hcl('on_host_removed = "forget"'),
    },
  ],
};
