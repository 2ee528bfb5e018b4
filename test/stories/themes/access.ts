/** @module The themes whose steps manage accounts, SSH access and the firewall. */
import { optional, type Theme } from "./theme.ts";

const keys = ["h", "i"].map(
  (last) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGU${last}`,
);

const accounts: Theme = {
  name: "accounts",
  prepare: "groupadd g0; useradd -m u0",
  probe: "getent passwd | sed 's/^/passwd:/; s/:/ /2'; getent group | sed 's/^/group:/; s/:/ /2'",
  templates: [
    [
      "user",
      {
        name: ["u0", "u1", "u2"],
        groups: optional(["g0"], ["g0", "sudo"]),
        append: optional(true),
        shell: optional("/bin/bash"),
      },
    ],
    [
      "user",
      {
        name: ["u1", "u2"],
        home: optional("/home/a", "/home/b"),
        create_home: [true],
        comment: optional("A"),
      },
    ],
    ["group", { name: ["g0", "g1"], members: optional(["plain"], ["u0", "plain"]) }],
    [
      "sudoers",
      {
        name: ["one", "two"],
        users: [["u0"], ["plain"]],
        commands: [["/usr/bin/id"], ["/usr/bin/env", "/usr/bin/id"]],
        nopasswd: optional(true),
      },
    ],
    ["user", { name: ["u1", "u2"], state: ["absent"] }],
    [
      "user",
      {
        name: ["u1", "u2"],
        uid: [2001, 2002],
        group: optional("g0"),
        locked: optional(true),
        on_remove: optional("delete"),
      },
    ],
    ["group", { name: ["g1", "g2"], gid: [3001, 3002] }],
    ["group", { name: ["g1"], state: ["absent"] }],
    ["limits", { name: ["one", "two"], domain: ["u0"], soft: [{ nofile: 2000 }, { nofile: 3000, core: 0 }] }],
  ],
  manualChanges: ["gpasswd -a u0 g0", "usermod -s /bin/dash u1", "rm -f /etc/sudoers.d/one", "groupdel g1"],
};

const ssh: Theme = {
  name: "ssh",
  restore: "mkdir -p /run/sshd; systemctl reset-failed; systemctl restart ssh",
  probe: "sshd -T 2>&1 | sed 's/^/sshd:/'",
  templates: [
    [
      "authorized_key",
      { user: ["plain", "deploy"], key: [...keys, keys.join("\n")], options: optional("no-pty") },
    ],
    [
      "sshd",
      {
        name: ["one", "two"],
        settings: [
          { MaxAuthTries: 4 },
          { MaxAuthTries: 5, X11Forwarding: false },
          { PasswordAuthentication: false },
        ],
        match: optional("User plain"),
      },
    ],
    ["authorized_key", { user: ["plain"], key: keys, state: ["absent"] }],
    ["authorized_key", { user: ["plain"], key: keys, exclusive: [true] }],
    ["known_host", { name: ["a.test"], key: keys, state: ["absent"] }],
    ["known_host", { name: ["a.test", "b.test"], key: keys, user: optional("plain") }],
    [
      "ssh_config_option",
      { user: ["plain"], host: ["a.test", "b.test"], name: ["Port"], value: ["2222", "2223"] },
    ],
    ["line", { path: ["/home/plain/.ssh/authorized_keys"], line: keys }],
    [
      "file",
      { path: ["/etc/ssh/sshd_config.d/00-file.conf"], content: ["MaxAuthTries 7\n", "LogLevel INFO\n"] },
    ],
  ],
  manualChanges: [
    "sed -i '/GV4YW1wbGU/d' /home/plain/.ssh/authorized_keys",
    "rm -f /etc/ssh/sshd_config.d/*one*",
  ],
};

const loginKeys = "/home/deploy/.ssh/authorized_keys";
const dropIn = "/etc/ssh/sshd_config.d/00-file.conf";

/** About half of these steps would lock out the login of the story (G5). */
const lockout: Theme = {
  ...ssh,
  name: "lockout",
  templates: [
    ["authorized_key", { user: ["deploy"], key: keys, exclusive: optional(true) }],
    ["line", { path: [loginKeys], regexp: ["conn3x-lab", "other"], state: ["absent"] }],
    ["permissions", { path: [loginKeys], mode: ["0644", "0666"] }],
    ["file", { path: [dropIn], content: ["MaxAuthTries 7\n", "DenyUsers deploy\n", "Invalid yes\n"] }],
    ["sshd", { name: ["one"], settings: [{ PubkeyAuthentication: false }, { X11Forwarding: false }] }],
    ["absent", { path: ["/etc/sudoers.d/deploy", "/etc/sudoers.d/other"] }],
    [
      "file",
      { path: ["/etc/sudoers.d/zz"], content: ["plain ALL=/bin/id\n", "deploy ALL=!ALL\n"], mode: ["0440"] },
    ],
    ["user", { name: ["deploy"], shell: ["/bin/bash", "/usr/sbin/nologin"] }],
  ],
  manualChanges: [`rm -f ${dropIn}`, `chmod 600 ${loginKeys}`],
};

const firewall: Theme = {
  name: "firewall",
  packages: "nftables",
  restore: "nft flush ruleset; systemctl daemon-reload",
  probe: "nft -s list ruleset | sed 's/^/nft /'",
  templates: [
    [
      "firewall_rule",
      { port: ["22", "80", "443"], source: optional("192.0.2.0/24"), protocol: optional("tcp") },
    ],
    ["firewall_rule", { port: ["80", "443"], action: ["deny", "allow"] }],
  ],
  manualChanges: ["nft flush ruleset", "nft add table inet mine"],
};

/** The themes for the kinds that control access to a host. */
export const accessThemes: readonly Theme[] = [accounts, ssh, lockout, firewall];
