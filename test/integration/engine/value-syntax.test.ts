/**
 * Values must keep their meaning in the programs that read them. These tests cover the values that validation refuses for that
 * reason: line breaks other than a line feed, line continuations, and words with a special meaning.
 */
import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { validateResource } from "../../../src/core/validate/validate.ts";
import { kinds } from "../../../src/resources/index.ts";
import { formatOptionsFile } from "../../../src/resources/system/kernel_module/config-files.ts";
import { formatPath } from "../../../src/values/path.ts";
import { fromPlain, type Plain, type PlainObject } from "../../../src/values/plain-data.ts";
import { type AttributeSchema, schemaType, showValues } from "../../../src/values/schema/schema.ts";
import { contracts } from "../../contract/kinds.ts";

/** The line boundaries other than a line feed in the table of `str.splitlines` in Python's documentation. */
const otherLineBreaks = [..."\r\v\f\x1c\x1d\x1e\x85\u2028\u2029"];

/** Settings whose readers end a line only at a line feed, or at a character that the setting's own check refuses. */
const exempt = [
  // Text in arbitrary files, where a form feed separates pages.
  /^line\.(?:secret_)?line$/,
  // Evaluated by Conn3x itself.
  /^(?:custom|http_request)\.(?:ignore|select)$/,
  // One quoted argument, or a quoted SQL name.
  /^(?:link\.target|git\..*|archive\.(?:include|exclude)|python_environment\.python)$/,
  /^release_directory\.(?:repository|ref|signed_by|exclude|shared)$/,
  /^(?:postgresql|mysql)_/,
  /\.(?:create_|key_|private_)?(?:owner|group)$/,
  // fstab(5), with white space escaped.
  /^mount\./,
];

const samples = ["ab", "/ab", "https://a/b", "a:/b", "--ab=c", "a=b"];

function wrap({ type }: AttributeSchema, text: string): Plain | undefined {
  if (type.kind === "string") return text;
  if (!("element" in type) || type.element.kind !== "string") return undefined;
  return type.kind === "map" ? { ab: text } : [text];
}

test.each([...kinds])("%s: a one-line setting refuses every kind of line break", (type, { schema }) => {
  const accepted = Object.entries(schema.attributes).flatMap(([name, attribute]) => {
    const setting = `${type.replace("conn3x_", "")}.${name}`;
    if (exempt.some((pattern) => pattern.test(setting))) return [];
    const accepts = (text: string) => {
      const value = wrap(attribute, text);
      return value !== undefined && attribute.check?.(value, showValues) === undefined;
    };
    const oneLineSamples = samples.filter((sample) => accepts(`${sample}x`) && !accepts(`${sample}\nx`));
    return otherLineBreaks
      .filter((character) => oneLineSamples.some((sample) => accepts(`${sample}${character}x`)))
      .map((character) => `${setting} U+${character.charCodeAt(0).toString(16)}`);
  });
  expect(accepted).toEqual([]);
});

describe("a value that has a special meaning to the program that reads it", () => {
  function refusedSettings(kind: string, settings: PlainObject): readonly string[] {
    const type = `conn3x_${kind}`;
    const config = fromPlain(
      { ...contracts.get(type)!.valid, ...settings },
      schemaType(kinds.get(type)!.schema),
    );
    return validateResource(kinds.get(type)!, config)
      .filter(({ severity }) => severity === "error")
      .map(({ attribute = [] }) => formatPath(attribute));
  }

  const quadlet = { quadlet: true };
  const engineVariables = [
    "PATH",
    "HOME",
    "LD_PRELOAD",
    "DOCKER_HOST",
    "CONTAINERS_CONF",
    "GODEBUG",
    "https_proxy",
  ];
  type Row = readonly [kind: string, setting: string, refused: Plain, accepted: Plain, others?: PlainObject];
  const rows: readonly Row[] = [
    ...engineVariables.map(
      (name): Row => ["container", "secret_environment", { [name]: "a\n" }, { [name]: "a", TLS_KEY: "a\n" }],
    ),
    ["container", "command", ["find", ";", "/bin/x"], ["sh", "-c", "a ; b"], quadlet],
    ["container", "volumes", ["/a:/b\\"], ["/a:/b\\:rw"], quadlet],
    ["container", "volumes", ["/a:/b "], ["/a:/b :rw"], quadlet],
    ["container", "options", ["--env-file=../app.env"], ["--device=nvidia.com/gpu=all", "--runtime=crun"]],
    ["container", "options", ["--mount=type=bind,src=./a,dst=/a"], ["--mount=type=volume,src=a,dst=/a"]],
    ["container", "options", ["--security-opt=seccomp=a.json"], ["--security-opt=seccomp=unconfined"]],
    ["hosts_entry", "aliases", [`${"a".repeat(490)}192.0.2.66`, "bank"], ["a".repeat(250), "bank"]],
    ["acl", "entry", "user:01751", "user:0"],
    ["acl", "entry", "group:4294968297", "group:4294967294"],
    ["cron", "command", "echo a\\", "find / -exec true \\;"],
    ["cron", "environment", { A: `"a" 'b'` }, { A: `a "b" 'c'` }],
    ["timer", "cwd", "/srv/cache/ ", "/srv/cache/ a"],
    ["timer", "cwd", "/srv/cache/\t", "/srv/cache/ /"],
    ["mount", "options", ['comment="', "nosuid"], ['context="a,b"', "nosuid"]],
    ["mount", "options", ["comment=a\\", "nosuid"], ["user=a\\b", "nosuid"]],
    ["kernel_module", "options", { a: "$(id)" }, { a: "b=1; c=2" }],
    ["kernel_module", "options", { a: "`id`" }, { a: "1,2" }],
    ["mysql_user", "name", " ", "a b"],
    ["mysql_user", "host", " ", "%"],
    ["mysql_grant", "user", "root ", "a b"],
    ["mysql_grant", "database", "mysql ", "a b"],
    ["mysql_grant", "table", "user ", "a b"],
    ["mysql_database", "name", "mysql ", "a b"],
    ["mysql_database", "name", "#mysql50#mysql", "#mysql"],
    ["mysql_grant", "database", "#mysql50#mysql", "#mysql"],
    ["repository", "suites", ["../../var/tmp/a/"], ["./"]],
    ["repository", "suites", ["a%2f%2E./"], ["stable/updates"]],
    ["repository", "components", ["main/.."], ["main/debug"], { suites: ["stable"] }],
    ["sudoers", "defaults", ["lecture_file=a\\ "], ["lecture_file=a\\ b"]],
    ["sudoers", "commands", ["/bin/echo ^a", "!/bin/id ^b$"], ["/bin/echo ^a$", "/bin/echo a ^b"]],
    ["sudoers", "commands", ["sudoedit  ^a\\$"], ["/bin/echo \\^a"]],
    ["ini", "value", "A=b\\", "A=b\\c", { path: "/etc/systemd/system/a.service" }],
    ["ini", "value", "a\\", "a", { path: "/etc/samba/smb.conf" }],
    ["ini", "value", "a\\", "a", { path: "/srv/app/.git/config" }],
    ["ini", "section", 'remote "a"] [core] pager = id #"', 'url "http://[::1]/"'],
    ["sshd", "settings", { Banner: "/a\rb" }, { AcceptEnv: "A\r\nB\r\n" }],
    ["ssh_config_option", "value", "a\fb", "a\nb"],
    ["ssh_config_option", "host", "a'b", "a !b *.c"],
    ["sudoers", "defaults", ["env_keep+=A, !authenticate"], ['passprompt="a, \\"b, c"']],
    ["sudoers", "defaults", ['env_keep+="A", !authenticate, env_keep+="B"'], ["passprompt=a\\,b"]],
    ["sysctl", "value", "a\\", "a\\b"],
    ["hosts_entry", "addresses", ["192.0.2.1"], ["127.0.0.1", "0::1"], { name: "LocalHost" }],
    ["hosts_entry", "addresses", ["::1", "fd00::1"], ["127.0.1.1"], { aliases: ["localhost.localdomain"] }],
  ];

  test.for(rows)("%s refuses %s = %j", ([kind, setting, refused, accepted, others = {}]) => {
    expect(refusedSettings(kind, { ...others, [setting]: refused })).toEqual([setting]);
    expect(refusedSettings(kind, { ...others, [setting]: accepted })).toEqual([]);
  });

  test.for([
    ["ini", "value", "/etc/mysql/conf.d/a.cnf", 4094],
    ["ini", "values", "/etc/my.cnf.d/a.cnf", 4094],
    ["ini", "section", "/root/.my.cnf", 4094],
    ["ini", "key", "/etc/my.cnf", 4094],
    ["ini", "value", "/etc//login.defs", 1023],
    ["line", "line", "/etc/default/useradd", 1023],
    ["line", "line", "/etc/hosts", 511],
    ["line", "line", "/etc/security/limits.d/a.conf", 1023],
  ] as const)("%s refuses a long %s that the reader of %s would split", ([kind, setting, path, bytes]) => {
    const refused = (path: string, text: string) =>
      refusedSettings(kind, {
        path,
        ...(kind === "line" && { regexp: null }),
        ...(setting === "values" ? { value: null, values: [text] } : { [setting]: text }),
      });
    const long = "é".repeat(bytes / 2);
    expect(refused(path, long)).toEqual([setting]);
    expect(refused(path, "x".repeat(bytes - 200))).toEqual([]);
    expect(refused("/etc/app.conf", long)).toEqual([]);
  });

  test("cron refuses a variable that Debian's cron would truncate", () => {
    expect(refusedSettings("cron", { environment: { A: "x".repeat(997) } })).toEqual(["environment"]);
    expect(refusedSettings("cron", { environment: { A: "x".repeat(990) } })).toEqual([]);
  });

  test("limits refuses a domain that pam_limits would split into two", () => {
    expect(refusedSettings("limits", { domain: `@${"x".repeat(1022)}*` })).toEqual(["domain"]);
    expect(refusedSettings("limits", { domain: `@${"x".repeat(255)}` })).toEqual([]);
  });
});

// modprobe.d(5): modprobe pastes the options into an install command as $CMDLINE_OPTS, and runs that command with a shell.
test.each(["1;echo", "1|echo", "1&echo", "it's", "(1)", "a b", "1,2"])(
  "a kernel module option is one word for a shell: %s",
  (value) => {
    const file = formatOptionsFile("m", { state: "loaded", options: { a: value } });
    const [, options] = /^options m (.*)$/m.exec(file)!;
    expect(execFileSync("sh", ["-c", `printf '[%s]' ${options}`], { encoding: "utf8" })).toBe(`[a=${value}]`);
  },
);
