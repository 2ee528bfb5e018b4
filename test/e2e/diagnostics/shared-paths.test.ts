/** Triggers the diagnostic codes that the framework reports about a path, once for each kind that uses them. */
import { hash } from "node:crypto";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { serverUrl, unpackScript } from "../software/software-fixture.ts";
import { type DiagnosticCase, defineDiagnosticCases, step } from "./diagnostic-cases.ts";

/** A kind's settings apart from the path, and the content of a file that those settings would change. */
interface Subject {
  readonly settings: string;
  readonly content?: string;
}

const line = { settings: 'line = "b"' };
const block = { settings: 'name = "b"; content = "b"' };
const replace = { settings: 'regexp = "a"; replacement = "b"', content: "a" };
const ini = { settings: 'key = "k"; value = "v"' };
const json = { settings: 'key = ["k"]; value = 1', content: "{}" };
const yaml = { ...json, content: "a: 1" };
const toml = { ...json, content: "a = 1" };
const file = { settings: 'content = "b"' };
const fragments = { settings: 'parts = { a = "b" }' };
const checksum = hash("sha256", "b");
const download = { settings: `url = "${serverUrl}/a"; checksum = "sha256:${checksum}"` };
const directory = { settings: "" };
const tree = { settings: 'source = "site"' };
const link = { settings: 'target = "/etc"' };
const git = { settings: 'url = "/srv/origin"' };

/** Returns a case in which a script prepares `$path`. The directories are deleted afterwards, so all cases can use them. */
const atPath = (path: string, subject: Subject, script: string, detail: string): DiagnosticCase => ({
  files: { "site/index.html": "a" },
  setUp: `mkdir /srv/case; path=${path}; content='${subject.content ?? ""}'; ${script}`,
  settings: `path = "${path}"; ${subject.settings}`,
  detail,
  cleanUp: "rm -rf /srv/case /tmp/case",
});

const hardLinked = (subject: Subject) =>
  atPath("/srv/case/f", subject, 'echo "$content" >$path; ln $path $path.2', "one of 2 hard links");

const replaceable = (subject: Subject) =>
  atPath(
    "/srv/case/f",
    { ...subject, settings: `${subject.settings}; unsafe_write = true` },
    'echo "$content" >$path; chown plain /srv/case',
    "could redirect the write",
  );

const missing = (subject: Subject) => atPath("/srv/case/f", subject, "", "/srv/case/f does not exist");

const fifo = (subject: Subject) =>
  atPath("/srv/case/f", subject, "mkfifo $path", "On the host, /srv/case/f is not a regular file");

const occupied = (subject: Subject, script = "mkfifo $path") =>
  atPath("/srv/case/f", subject, script, "/srv/case/f is ");

const squatted = (subject: Subject, script: string) =>
  atPath(
    "/tmp/case",
    subject,
    `${script}; chown -R plain $path`,
    "plain may have created /tmp/case in advance",
  );

/** Returns a case for a kind that has no `path` setting, in which a directory takes the place of its file. */
const directoryAt = (path: string, settings: string): DiagnosticCase => ({
  setUp: `[ ! -e ${path} ] || mv ${path} /srv/original; mkdir ${path}`,
  settings,
  detail: "is not a regular file",
  cleanUp: `rmdir ${path}; [ ! -e /srv/original ] || mv /srv/original ${path}`,
});

const hostsEntry = 'name = "db"; addresses = ["192.0.2.1"]';
const key = 'key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh"';
const knownHost = `name = "git.example.com"; ${key}`;
const sshOption = 'host = "git"; name = "Port"; value = "2222"';

describeLab("diagnostic codes about paths", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  triggers("line", "file-has-hard-links", hardLinked(line));
  triggers("block", "file-has-hard-links", hardLinked(block));
  triggers("replace", "file-has-hard-links", hardLinked(replace));
  triggers("ini", "file-has-hard-links", hardLinked(ini));
  triggers("json_value", "file-has-hard-links", hardLinked(json));
  triggers("yaml_value", "file-has-hard-links", hardLinked(yaml));
  triggers("toml_value", "file-has-hard-links", hardLinked(toml));
  triggers("file", "file-has-hard-links", hardLinked(file));
  triggers("fragments", "file-has-hard-links", hardLinked(fragments));
  triggers("download", "file-has-hard-links", hardLinked(download));
  triggers("hosts_entry", "file-has-hard-links", {
    setUp: "ln /etc/hosts /etc/hosts.2",
    settings: hostsEntry,
    detail: "one of 2 hard links",
    cleanUp: "rm /etc/hosts.2",
  });

  triggers("line", "unsafe-file-overwrite", replaceable(line));
  triggers("block", "unsafe-file-overwrite", replaceable(block));
  triggers("replace", "unsafe-file-overwrite", replaceable(replace));
  triggers("ini", "unsafe-file-overwrite", replaceable(ini));
  triggers("json_value", "unsafe-file-overwrite", replaceable(json));
  triggers("yaml_value", "unsafe-file-overwrite", replaceable(yaml));
  triggers("toml_value", "unsafe-file-overwrite", replaceable(toml));
  triggers("file", "unsafe-file-overwrite", replaceable(file));
  triggers("fragments", "unsafe-file-overwrite", replaceable(fragments));
  triggers("hosts_entry", "unsafe-file-overwrite", {
    setUp: "chgrp plain /etc; chmod g+w /etc",
    settings: `${hostsEntry}; unsafe_write = true`,
    detail: "could redirect the write",
    cleanUp: "chgrp root /etc; chmod g-w /etc",
  });

  triggers("block", "file-not-found", missing(block));
  triggers("ini", "file-not-found", missing(ini));
  triggers("json_value", "file-not-found", missing(json));
  triggers("yaml_value", "file-not-found", missing(yaml));
  triggers("toml_value", "file-not-found", missing(toml));

  triggers("line", "file-edit-blocked", fifo(line));
  triggers("block", "file-edit-blocked", fifo(block));
  triggers("replace", "file-edit-blocked", fifo(replace));
  triggers("ini", "file-edit-blocked", fifo(ini));
  triggers("json_value", "file-edit-blocked", fifo(json));
  triggers("yaml_value", "file-edit-blocked", fifo(yaml));
  triggers("toml_value", "file-edit-blocked", fifo(toml));
  triggers("fragments", "file-edit-blocked", fifo(fragments));
  triggers("hosts_entry", "file-edit-blocked", directoryAt("/etc/hosts", hostsEntry));
  triggers(
    "limits",
    "file-edit-blocked",
    directoryAt("/etc/security/limits.d/a.conf", 'name = "a"; domain = "plain"; hard = { nofile = 1024 }'),
  );
  triggers(
    "sudoers",
    "file-edit-blocked",
    directoryAt("/etc/sudoers.d/a", 'name = "a"; users = ["plain"]; commands = ["/bin/true"]'),
  );
  triggers(
    "authorized_key",
    "file-edit-blocked",
    directoryAt("/home/plain/.ssh/authorized_keys", `user = "plain"; ${key}`),
  );
  triggers(
    "known_host",
    "file-edit-blocked",
    directoryAt("/home/plain/.ssh/known_hosts", `user = "plain"; ${knownHost}`),
  );
  triggers(
    "ssh_config_option",
    "file-edit-blocked",
    directoryAt("/home/plain/.ssh/config", `user = "plain"; ${sshOption}`),
  );

  const homeless = (settings: string): DiagnosticCase => ({
    setUp: "useradd homeless",
    settings: `user = "homeless"; ${settings}`,
    detail: "does not exist on the host. Declare the user in an earlier user step with create_home = true",
    cleanUp: "userdel homeless",
  });
  triggers("authorized_key", "home-directory-not-found", homeless(key));
  triggers("known_host", "home-directory-not-found", homeless(knownHost));
  triggers("ssh_config_option", "home-directory-not-found", homeless(sshOption));

  triggers("file", "path-type-conflict", occupied(file));
  triggers("download", "path-type-conflict", occupied(download));
  triggers("directory", "path-type-conflict", occupied(directory));
  triggers("link", "path-type-conflict", occupied(link));
  triggers("git", "path-type-conflict", occupied(git));
  triggers("python_environment", "path-type-conflict", occupied(directory, "touch $path"));

  triggers("file", "unsafe-path", squatted(file, "printf b >$path"));
  triggers("tree", "unsafe-path", squatted(tree, "mkdir $path"));
  const withPrivateEntry = (settings: string) =>
    atPath(
      "/srv/case/d",
      { settings: `recurse = true${settings}` },
      "install -d -o plain $path; mkdir -m 700 $path/private; touch $path/private/f",
      "the user plain can modify /srv/case/d",
    );
  triggers("absent", "unsafe-path", withPrivateEntry(""));
  triggers("acl", "unsafe-path", {
    ...withPrivateEntry('; entry = "user:plain"; permissions = "r"'),
    setUp: `${unpackScript("acl")}; ${withPrivateEntry("").setUp}`,
  });
  triggers("directory", "unsafe-path", {
    ...squatted(directory, "path=/srv/case"),
    when: "a user creates it after the plan",
    before: step("batched", "directory", 'path = "/srv/case/first"'),
    phase: "apply",
    beforeApply: "install -d -o plain /tmp/case",
  });
  triggers("line", "unsafe-path", {
    when: "an earlier step declares a user's directory in /tmp",
    before: step("parent", "directory", 'path = "/tmp/case"; owner = "plain"'),
    settings: 'path = "/tmp/case/f"; line = "a"; create = true',
    detail: "An earlier step lets the user plain modify /tmp/case.",
  });
  triggers("divert", "unsafe-path", {
    when: "earlier steps declare a link to a user's directory",
    before:
      step("parent", "directory", 'path = "/srv/case"; owner = "plain"') +
      step("link", "link", 'path = "/srv/alias"; target = "case"'),
    settings: 'path = "/etc/issue"; to = "/srv/alias/issue"',
    detail: "An earlier step lets the user plain modify /srv/case.",
  });
  triggers("certificate", "unsafe-path", {
    ...squatted(
      { settings: 'key_path = "/srv/case/key"; common_name = "a"' },
      `${unpackScript("openssl")}; touch $path`,
    ),
  });
  triggers("git", "unsafe-path", {
    ...squatted(
      git,
      `${unpackScript("git")}; git init -qb main /srv/origin
git -C /srv/origin -c user.name=a -c user.email=a@localhost commit -qm first --allow-empty
git clone -q /srv/origin $path`,
    ),
  });

  triggers("python_environment", "directory-owner-mismatch", {
    ...atPath(
      "/srv/case/venv",
      { settings: 'owner = "plain"' },
      `${unpackScript("python3-venv")}; python3 -m venv --without-pip $path`,
      "belongs to root",
    ),
  });

  triggers("file", "file-removal-blocked", {
    when: "a user has redirected its directory",
    setUp: "install -d -o plain /srv/case /srv/case/d",
    earlier: 'path = "/srv/case/d/f"; content = "a"',
    drift: "rm -r /srv/case/d; ln -s /etc /srv/case/d",
    detail: "the user plain can modify /srv/case",
    cleanUp: "rm -rf /srv/case",
  });
  triggers("download", "file-removal-blocked", {
    login: "plain",
    setUp: "mkdir /srv/closed; printf b >/srv/closed/f; chown -R plain /srv/closed",
    earlier: `path = "/srv/closed/f"; ${download.settings}; on_remove = "delete"`,
    phase: "apply",
    beforeApply: "chown root /srv/closed; chmod 700 /srv/closed",
    detail: "/srv/closed/f is in a directory that the user cannot access",
  });
});
