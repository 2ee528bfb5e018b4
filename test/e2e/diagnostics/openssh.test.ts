/** Triggers the diagnostic codes of the kinds that configure the OpenSSH server and client. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases, step } from "./diagnostic-cases.ts";

/** Returns a well-formed public key for which no private key exists. */
const makeKey = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${letter.repeat(43)}`;
const [first, second] = [makeKey("A"), makeKey("B")];

const sshdDropIn = "/etc/ssh/sshd_config.d/00-000.conf";

/** Returns the scripts that add a line to the configuration of sshd and remove it. The server is not reloaded. */
const withSshdLine = (line: string, more = ":") => ({
  setUp: `echo '${line}' >${sshdDropIn}; ${more}`,
  cleanUp: `rm ${sshdDropIn}`,
});

describeLab("diagnostic codes of OpenSSH", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  const key = `user = "plain"; key = "${first}"`;
  const withSharedFile = withSshdLine(
    "AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/shared_keys",
    `echo ${second} >/etc/ssh/shared_keys`,
  );
  triggers("authorized_key", "conflicting-settings", {
    settings: `${key}; state = "absent"; exclusive = true`,
    detail: '"exclusive" cannot be combined',
  });
  triggers("authorized_key", "conflicting-key-options", {
    settings: `user = "plain"; key = "pty ${first}"; options = "restrict"`,
    detail: "has its own options",
  });
  triggers("authorized_key", "key-authorized-with-other-options", {
    setUp: `useradd -m alice; mkdir ~alice/.ssh; echo ${first} >~alice/.ssh/authorized_keys; chown -R alice ~alice`,
    settings: `user = "alice"; key = "${first}"; options = "restrict"`,
    detail: "is already authorized for alice",
  });
  triggers("authorized_key", "key-file-unused-by-sshd", {
    ...withSshdLine("AuthorizedKeysFile /etc/ssh/keys/%u"),
    settings: key,
    detail: "/etc/ssh/keys/plain",
  });
  /** Applies a key for a new user, and then runs a script in that user's home directory. */
  const withDrift = (user: string, drift: string) => ({
    setUp: `useradd -m ${user}`,
    earlier: `user = "${user}"; key = "${first}"`,
    drift: `cd ~${user}; ${drift}`,
    settings: `user = "${user}"; key = "${first}"`,
  });
  triggers("authorized_key", "key-file-unsafe", {
    when: "the file is world-writable",
    ...withDrift("bob", "chmod 666 .ssh/authorized_keys"),
    detail: 'write to "/home/bob/.ssh/authorized_keys" (mode 0666)',
  });
  triggers("authorized_key", "key-file-unsafe", {
    when: "the home directory is world-writable",
    ...withDrift("carol", "chmod 777 .; chmod 755 .ssh; chmod 644 .ssh/*"),
    detail: 'write to "/home/carol" (mode 0777)',
  });
  triggers("authorized_key", "key-file-unsafe", {
    when: "~/.ssh is world-writable",
    ...withDrift("dave", "chmod 777 .ssh"),
    detail: 'directory step with path = "/home/dave/.ssh"',
  });
  triggers("authorized_key", "file-edit-blocked", {
    when: "the file is a private one of root",
    ...withDrift("erin", "chown root .ssh/authorized_keys"),
    settings: `user = "erin"; key = "${first}"; state = "absent"`,
    detail: "the user erin can modify /home/erin/.ssh.",
  });
  triggers("authorized_key", "key-revocation-failed", {
    when: "a shared file contains the key",
    ...withSharedFile,
    settings: `user = "plain"; key = "${second}"; state = "absent"`,
    detail: "and that file contains the key",
  });
  triggers("authorized_key", "shared-file-keys-kept", {
    ...withSharedFile,
    settings: `${key}; exclusive = true`,
    detail: "can still be used to log in as plain",
  });
  triggers("authorized_key", "shared-key-file", {
    ...withSharedFile,
    settings: `${key}; path = "/etc/ssh/shared_keys"`,
    detail: "for both plain and other users",
  });
  triggers("authorized_key", "managed-key-removed", {
    before: step("other", "authorized_key", `user = "plain"; key = "${second}"`),
    settings: `${key}; exclusive = true`,
    detail: "Another step",
  });
  triggers("authorized_key", "key-authorized-elsewhere", {
    setUp: `useradd -m stayer; mkdir ~stayer/.ssh; echo '${second}' >~stayer/.ssh/authorized_keys`,
    settings: `user = "plain"; key = "${second}"; state = "absent"`,
    detail: "still authorized for stayer",
  });
  triggers("authorized_key", "login-access-removed", {
    settings: `user = "deploy"; key = "${first}"; exclusive = true`,
    detail: "as deploy",
  });

  triggers("known_host", "missing-argument", {
    settings: 'name = "example.com"',
    detail: '"key" is required',
  });
  triggers("known_host", "host-pattern-not-hashable", {
    settings: `name = "*.example.com"; key = "${first}"; hash = true`,
    detail: "contains a wildcard",
  });

  const block = 'host = "example.com"; path = "/srv/ssh_config"';
  triggers("ssh_config_option", "missing-argument", {
    settings: `${block}; name = "Port"`,
    detail: '"value" is required',
  });
  triggers("ssh_config_option", "ssh-option-rejected", {
    settings: `${block}; name = "Port"; value = "many"`,
    detail: "Bad port",
  });
  triggers("ssh_config_option", "ssh-option-ineffective", {
    setUp: "printf 'Port 2222\\nHost example.com\\n  User a\\n' >/srv/ssh_config",
    settings: `${block}; name = "Port"; value = "22"`,
    detail: "/srv/ssh_config sets Port to another value before this block",
  });
  const site = "/etc/ssh/ssh_config.d/10-site.conf";
  const noAgent = 'host = "*"; name = "ForwardAgent"; value = "no"';
  triggers("ssh_config_option", "ssh-option-ineffective", {
    when: "an included file overrides an unchanged step",
    setUp: "cp /etc/ssh/ssh_config /srv/ssh_config.saved",
    earlier: noAgent,
    drift: `echo 'ForwardAgent yes' >${site}; ssh -G any | grep -x 'forwardagent yes'`,
    settings: noAgent,
    detail: `${site} sets ForwardAgent`,
    cleanUp: `rm ${site}; mv /srv/ssh_config.saved /etc/ssh/ssh_config`,
  });
  const dropIn = `path = "/etc/ssh/ssh_config.d/50-own.conf"; ${noAgent}`;
  triggers("ssh_config_option", "ssh-option-ineffective", {
    when: "an earlier drop-in file overrides it",
    earlier: dropIn,
    drift: `echo 'ForwardAgent yes' >${site}; ssh -G any | grep -x 'forwardagent yes'`,
    settings: dropIn,
    detail: `${site} sets ForwardAgent`,
    cleanUp: `rm ${site} /etc/ssh/ssh_config.d/50-own.conf`,
  });
  const oldPort = 'path = "/srv/ordered_config"; host = "old"; name = "Port"; value = "2202"';
  triggers("ssh_config_option", "ssh-option-ineffective", {
    when: "an earlier block overrides an unchanged step",
    setUp: "printf 'Host *\\nPort 2200\\nHost old\\nUser a\\n' >/srv/ordered_config",
    earlier: oldPort,
    settings: oldPort,
    detail: "/srv/ordered_config sets Port",
  });
  triggers("ssh_config_option", "ssh-option-ineffective", {
    when: "a nested include in a user's file overrides a new step",
    setUp: `mkdir -p ~plain/.ssh; cd ~plain/.ssh; echo 'Include one' >config; echo 'ForwardAgent yes' >two
printf 'Host other\\nForwardAgent yes\\nHost *\\nInclude ~/.ssh/tw?\\n' >one; chown -R plain .`,
    settings: `user = "plain"; ${noAgent}`,
    detail: "/.ssh/two sets ForwardAgent",
    cleanUp: "cd ~plain/.ssh; rm config one two",
  });

  const attempts = (value: string) => `name = "attempts"; settings = { MaxAuthTries = "${value}" }`;
  triggers("sshd", "sshd-settings-rejected", {
    settings: attempts("many"),
    detail: "MaxAuthTries",
  });
  triggers("sshd", "sshd-setting-ineffective", {
    ...withSshdLine("MaxAuthTries 9"),
    settings: attempts("4"),
    detail: `${sshdDropIn}:1 sets`,
  });
  triggers("sshd", "login-access-removed", {
    settings: 'name = "users"; settings = { AllowUsers = "plain" }',
    detail: "Conn3x logs in as deploy",
  });
  // The server executes its own path for each connection, so it must be restarted from the new location.
  triggers("sshd", "sshd-not-installed", {
    setUp:
      "systemctl stop ssh; mv /usr/sbin/sshd /opt; systemd-run -u moved -p Type=notify -p RuntimeDirectory=sshd /opt/sshd -D",
    settings: attempts("4"),
    detail: "The host has no sshd program",
    cleanUp: "systemctl stop moved; mv /opt/sshd /usr/sbin; systemctl start ssh",
  });
});
