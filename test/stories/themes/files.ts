/** @module The themes whose steps edit, create and deliver files. */
import { optional, paths, type StepTemplate, type Theme } from "./theme.ts";

const state = optional(undefined, undefined, "present");

function structured(format: string): readonly StepTemplate[] {
  const path = paths(`app.${format}`, `app.${format}`, `new.${format}`);
  const key = [["a"], ["a", "b"], ["a", "c", "d"], ["old"], ["e"]];
  return [
    [`${format}_value`, { path, key, value: ["x", 2, true, { b: 1 }], create: [true], state }],
    [`${format}_value`, { path: paths(`app.${format}`), key, state: ["absent"] }],
  ];
}

const block = (...names: string[]): StepTemplate => [
  "block",
  { path: paths(...names), name: ["one", "two"], content: ["# a\n", "# b\n# c\n"] },
];

const text: Theme = {
  name: "text",
  prepare: String.raw`printf '[main]\nold = 1\n' >app.ini; printf 'replace 1\nreplace 2\nreplace 3\nk=0\n' >app.txt`,
  templates: [
    block("app.ini", "app.txt"),
    ["line", { path: paths("app.txt"), regexp: optional("^k="), line: ["k=1", "k=2"] }],
    [
      "line",
      {
        path: paths("app.txt", "new.txt"),
        line: ["one", "two"],
        create: [true],
        insert_before: optional("BOF"),
      },
    ],
    ["line", { path: paths("app.txt"), regexp: ["^replace", "^k="], state: ["absent"] }],
    ["replace", { path: paths("app.txt"), regexp: ["replace 1", "k=0"], replacement: ["other", "k=3"] }],
    [
      "ini",
      {
        path: paths("app.ini", "new.ini"),
        section: ["main", "new"],
        key: ["old", "k"],
        value: ["1", "2"],
        create: [true],
      },
    ],
  ],
  manualChanges: ["echo k=9 >>app.txt", "sed -i 's/= [12]/= 9/' app.ini", "rm -f new.*", "chmod 640 app.*"],
};

const data: Theme = {
  name: "data",
  prepare: `echo 'old: 1' >app.yaml; echo '{"old": 1}' >app.json; echo 'old = 1' >app.toml`,
  templates: [...["json", "yaml", "toml"].flatMap(structured), block("app.yaml", "app.toml")],
  manualChanges: ["echo 'mine: 1' >>app.yaml", `echo '{"old": 5}' >app.json`, "rm -f new.*"],
};

const mode = optional("0640", "0755");
const owner = optional("plain");
const filePaths = paths("old/f", "old/g", "new/f", "f");

const files: Theme = {
  name: "files",
  packages: "acl libcap2-bin openssl",
  prepare: "mkdir old; echo old >old/f; cp /bin/true old/tool; chmod 4755 old/tool",
  templates: [
    ["file", { path: filePaths, content: ["one\n", "two\n"], mode, owner }],
    ["template", { path: filePaths, source: ["page.tftpl"], vars: [{ name: "a" }, { name: "b" }], mode }],
    ["fragments", { path: filePaths, parts: [{ a: "1\n" }, { a: "1\n", b: "2\n" }], mode }],
    ["directory", { path: paths("old", "new", "new/a/b"), mode: optional("0750"), owner }],
    [
      "directory",
      {
        path: paths("old"),
        group: ["staff"],
        recurse: optional(true),
        purge: optional(true),
        keep: optional(["f"]),
      },
    ],
    ["link", { path: paths("link", "old/g"), target: ["f", "old"] }],
    ["absent", { path: paths("old/f", "f", "new"), recurse: [true] }],
    ["permissions", { path: paths("old/f", "old/tool"), mode: ["0600", "0755"], owner }],
    ["acl", { path: paths("old", "old/f"), entry: ["user:plain", "group:staff"], permissions: ["r", "rw"] }],
    [
      "capabilities",
      { path: paths("old/tool"), capabilities: [["cap_net_raw"], ["cap_net_raw", "cap_chown"]] },
    ],
    [
      "certificate",
      {
        path: paths("old/a.crt", "b.crt"),
        key_path: paths("a.key", "old/b.key"),
        common_name: ["a.test", "b.test"],
      },
    ],
  ],
  manualChanges: [
    "echo manual >old/f",
    "chmod 700 old",
    "rm -rf new f",
    "echo mine >new/mine",
    "setfacl -dm u:plain:r old",
  ],
};

const itemProgram = String.raw`#!/bin/sh
item=/srv/story/items/item
case $REQUEST_METHOD in
  GET) [ -f $item ] || { printf 'Status: 404 Not Found\r\n\r\n'; exit; } ;;
  DELETE) rm -f $item ;;
  *) head -c "$CONTENT_LENGTH" >$item ;;
esac
printf 'Content-Type: application/json\r\n\r\n'; cat $item 2>/dev/null`;

const delivered = paths("app", "other");

const delivery: Theme = {
  name: "delivery",
  packages: "git curl",
  prepare: `mkdir -p items /srv/www/cgi-bin; git init -q -b main /srv/origin; cd /srv/origin
for v in 1 2; do echo "k=$v" >app.conf; echo $v >only$v; git add .; git -c user.name=a -c user.email=a@a commit -qm $v
  git tag v$v; git archive -o /srv/www/v$v.tar HEAD; (echo "k=$v"; echo "v=$v") >/srv/www/v$v; done
cat >/srv/www/cgi-bin/item <<'END'
${itemProgram}
END
chmod +x /srv/www/cgi-bin/item; systemd-run -q busybox httpd -f -p 8080 -h /srv/www`,
  templates: [
    ["tree", { path: delivered, source: ["tree1", "tree2"], purge: optional(true) }],
    ["archive", { path: delivered, host_source: ["/srv/www/v1.tar", "/srv/www/v2.tar"] }],
    ["git", { path: delivered, url: ["/srv/origin"], ref: ["v1", "v2", "main"] }],
    [
      "download",
      {
        path: paths("app/app.conf", "f"),
        url: ["http://localhost:8080/v1", "http://localhost:8080/v2"],
        mode,
      },
    ],
    ["line", { path: paths("app/app.conf", "f"), regexp: ["^k="], line: ["k=7", "k=8"], create: [true] }],
    [
      "http_request",
      { url: ["http://localhost:8080/cgi-bin/item"], method: ["POST"], body: ['{"a":1}', '{"a":1,"b":2}'] },
    ],
  ],
  manualChanges: ["echo manual >>app/app.conf", "echo mine >app/mine", "rm -rf app"],
};

const scripts: Theme = {
  name: "scripts",
  templates: [
    ["command", { run: ["echo one >/srv/story/done"], creates: paths("done") }],
    [
      "custom",
      {
        name: ["value"],
        read: ["cat /srv/story/value 2>/dev/null || true"],
        want: ["1", "2"],
        update: ["cat >/srv/story/value"],
        delete: ["rm /srv/story/value"],
      },
    ],
    ["custom_facts", { read: ["echo '{}'", `echo '{"a":1}'`] }],
    ["assert", { condition: [true], message: ["The condition is false."] }],
    ["wait_for", { port: [22], timeout: optional(5) }],
    ["file", { path: paths("f", "g"), content: ["one\n", "two\n"] }],
  ],
  manualChanges: ["rm -f f value done", "echo 9 >value"],
};

/** The themes for the kinds that work on files in `/srv/story`. */
export const fileThemes: readonly Theme[] = [text, data, files, delivery, scripts];

/** The files on the controller that the themes use as sources, relative to the working directory. */
export const controllerFiles: Readonly<Record<string, string>> = {
  "page.tftpl": `name=$\{name}\n`,
  "tree1/app.conf": "k=1\n",
  "tree1/sub/only1": "1\n",
  "tree2/app.conf": "k=2\n",
};
