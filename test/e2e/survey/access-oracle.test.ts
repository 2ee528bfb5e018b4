/** Generates hosts with random accounts, keys and sudo rules. Real logins and sudo decide what `conn3x access` must list. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { createSessionPool, resolveLogin } from "../../../src/host/ssh/index.ts";
import { type AccessRoute, surveyAccess } from "../../../src/survey/index.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { sample } from "../../support/sample.ts";
import { testSeed } from "../../support/seed.ts";
import { createLabProject } from "../circuits/lab-project.ts";

const names = Array.from({ length: 14 }, (_, index) => `u${index}`);
const keyFiles = [
  "~/.ssh/authorized_keys",
  "~/.ssh/authorized_keys2",
  "/etc/keys/%",
  "/etc/by user/%",
  "/etc/by-address/%",
];

const rarely = (...values: readonly string[]) =>
  fc.oneof({ arbitrary: fc.constant(""), weight: 3 }, fc.constantFrom(...values));

const account = fc.record({
  ids: rarely("-o -u 0", "-o -u 1000", "-o -u 1001", "-g docker", "-g ops", "-g dev"),
  groups: rarely("-G sudo", "-G docker", "-G disk", "-G twin", "-G ops", "-G dev", "-G ops,dev"),
  expiry: rarely("-e 2001-01-01", "-e 2090-01-01"),
  password: fc.constantFrom("none", "set", "set", "locked"),
  keyFiles: fc.subarray(keyFiles, { minLength: 1, maxLength: 3 }),
  options: rarely("restrict ", 'from="127.0.0.1",no-pty '),
});

const user = fc.constantFrom(...names);

const rule = fc.record({
  users: fc.oneof(
    user,
    user,
    fc.constantFrom("%ops", "%dev", "%#3001", "#2003", "TEAM", "NESTED", "%dev, !u1"),
  ),
  hosts: fc.constantFrom("ALL", "ALL", "ALL", "HERE", "HERE", "elsewhere"),
  runAs: fc.oneof(
    user.map((name) => `(${name})`),
    fc.constant("(deploy)"),
    fc.constantFrom("", "(ALL)", "(ALL, !root)", "(#0)", "(%ops)", "(TARGETS)", "(plain)", "(:docker)"),
  ),
  tag: fc.constantFrom("NOPASSWD:", "NOPASSWD:", ""),
  commands: fc.constantFrom(
    "ALL",
    "/usr/bin/id",
    "TOOLS",
    "/usr/bin/",
    "/bin/true, \\\n  /usr/bin/id",
    "!/usr/bin/id",
  ),
  file: fc.constantFrom("/etc/sudoers", "/etc/sudoers.d/a", "/etc/sudoers.d/skipped.bak", "/etc/included"),
});

const hostArbitrary = fc.record({
  accounts: fc.array(account, { minLength: names.length, maxLength: names.length }),
  rules: fc.array(rule, { minLength: 12, maxLength: 12 }),
  team: fc.subarray(names, { minLength: 1, maxLength: 2 }),
  targets: fc.subarray(names, { minLength: 1, maxLength: 3 }),
});

type GeneratedHost = typeof hostArbitrary extends fc.Arbitrary<infer Host> ? Host : never;

const buildSetUp = ({ accounts, rules, team, targets }: GeneratedHost): string => `set -e
rm /etc/doas.conf; mkdir /root/keys /etc/keys '/etc/by user' /etc/by-address
groupadd -g 3000 ops; groupadd -g 3001 dev; groupadd -g 3002 docker; groupadd -o -g 3002 twin
cat >/etc/ssh/sshd_config.d/0.conf <<END
AuthorizedKeysFile .ssh/authorized_keys .ssh/authorized_keys2 /etc/keys/%u
END
cat >>/etc/ssh/sshd_config <<END
Match User u1,u2,u3,u4,u5
  AuthorizedKeysFile .ssh/authorized_keys "/etc/by user/%u"
Match Address 127.0.0.1 User u6,u7,u8,u9
  Include /etc/ssh/by-address.conf
END
echo 'authorizedkeysfile=/etc/by-address/%u .ssh/authorized_keys2' >/etc/ssh/by-address.conf
systemctl restart ssh; touch /etc/included
cat >>/etc/sudoers <<END
User_Alias TEAM = ${team.join(", ")}
User_Alias NESTED = TEAM, %ops, !u2
Runas_Alias TARGETS = ${targets.join(", ")}
Host_Alias HERE = $(hostname)
Cmnd_Alias TOOLS = /bin/ls, /usr/bin/id
@include /etc/included
END
${rules.map((one) => `echo '${one.users} ${one.hosts} = ${one.runAs} ${one.tag} ${one.commands}' >>${one.file}`).join("\n")}
${accounts
  .flatMap(({ ids, groups, expiry, password, keyFiles: files, options }, index) => {
    const name = names[index]!;
    return [
      `useradd -m -u ${2000 + index} ${ids} ${groups} ${expiry} ${name}; mkdir /home/${name}/.ssh`,
      password === "none" ? "" : `echo ${name}:word | chpasswd -c SHA256 -s 1000`,
      password === "locked"
        ? `usermod -L ${name}`
        : `: ${password === "set" ? `>/root/keys/${name}.word` : ""}`,
      ...files.map((file, number) => {
        const [key, path] = [
          `/root/keys/${name}.${number}`,
          file.replace("~", `/home/${name}`).replace("%", name),
        ];
        return `ssh-keygen -qt ed25519 -N '' -f ${key}; echo '${options}'"$(cat ${key}.pub)" >>'${path}'`;
      }),
    ];
  })
  .join("\n")}`;

/** Prints `ACCOUNT METHOD RESULT` for each attempt that succeeds. `id` stands for any command. */
const attempts = `cd /; accounts='deploy plain ${names.join(" ")}'
for name in $accounts; do
  for key in /root/keys/$name.?; do
    [ -f $key ] && ssh -nqF none -i $key -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null $name@127.0.0.1 true &&
      echo $name key $(ssh-keygen -lf $key | cut -d ' ' -f 2)
  done
  flag=-n
  if [ -e /root/keys/$name.word ]; then
    flag=-Sk; echo word | runuser -u nobody -- su $name -c true && echo $name password set
  fi
  runuser -u $name -- sh -c '
    echo $0 uid $(id -u)
    for gid in $(id -G); do echo $0 gid $gid; done
    for target in root $2; do uid=$(echo word | sudo $1 -u $target /usr/bin/id -u) && echo $0 sudo $uid; done
    # sudo also lets a user select one of their own groups, which gains nothing.
    id -G | grep -qw 3002 && exit
    gid=$(echo word | sudo $1 -g docker /usr/bin/id -g) && echo $0 sudo-group $gid' $name $flag "$accounts"
done 2>/dev/null; true`;

/** Returns the results of {@link attempts} that lead to root, which a listing must show. */
function listRequiredRoutes(successes: readonly (readonly string[])[]): readonly string[] {
  const uids = new Map(successes.flatMap(([name, method, uid]) => (method === "uid" ? [[name, uid]] : [])));
  const reached = new Set<string | undefined>(["0"]);
  // These are the GIDs of disk and docker.
  const isStep = ([, method, result]: readonly string[]) =>
    method === "sudo"
      ? reached.has(result)
      : (method === "gid" || method === "sudo-group") && ["6", "3002"].includes(result!);
  for (const _ of uids) for (const one of successes) if (isStep(one)) reached.add(uids.get(one[0]));
  return successes.flatMap((one) => {
    const [name, method, result] = one;
    if (!reached.has(uids.get(name))) return [];
    if (method === "key" || method === "password") return `${name} ${method} ${result}`;
    if (result === "0" && method === "uid") return `${name} uid`;
    // sudo applies the rules of the first account with the caller's UID.
    if ([...uids].find(([, uid]) => uid === uids.get(name))![0] !== name || uids.get(name) === "0")
      return `${name} uid`;
    return isStep(one) ? `${name} ${method === "gid" ? "group" : "sudo"}` : [];
  });
}

describeLab("conn3x access on generated hosts", { timeout: 600_000 }, () => {
  const lab = labHosts(3);

  test("lists every route that works, and -key finds every key that opens an account", async () => {
    const generated = sample(hostArbitrary, lab.hosts.length, testSeed);
    const successes = await Promise.all(
      lab.hosts.map(async (host, index) => {
        await host.must(buildSetUp(generated[index]!));
        return (await host.must(attempts))
          .trim()
          .split("\n")
          .map((line) => line.split(" "));
      }),
    );
    const directory = mkdtempSync(join(tmpdir(), "conn3x-access-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    const { write, run } = createLabProject(directory, lab.lab);
    const hosts = lab.hosts.map(
      ({ address }, index) => `h${index} = { address = "${address}", user = "root" }`,
    );
    write(
      "main.circuit.hcl",
      `circuit "all" {\nhosts = { ${hosts.join(", ")} }\nstep "none" {\ncommand { run = "true" }\n}\n}\n`,
    );
    const list = async (status: number, ...args: string[]): Promise<readonly string[]> =>
      JSON.parse(await run(status, "access", "-json", ...args)).routes.flatMap(
        ({ hosts: sharing, account: name, type, detail }: AccessRoute & { hosts: string[] }) =>
          sharing.map(
            (host) => `${host} ${name} ${type}${type === "key" || type === "password" ? ` ${detail}` : ""}`,
          ),
      );

    const listed = await list(0);
    const required = successes.flatMap((own, index) =>
      listRequiredRoutes(own).map((route) => `h${index} ${route}`),
    );
    expect(required.filter((route) => !listed.includes(route))).toEqual([]);
    expect(new Set(required.map((route) => route.split(" ")[2])).size).toBeGreaterThanOrEqual(4);
    // A listing of all accounts would satisfy the first assertion too.
    expect(listed.filter((route) => /^h\d (?:nobody|daemon|www-data) /.test(route))).toEqual([]);

    const logins = successes.flatMap((own, index) =>
      own.flatMap((one) => (one[1] === "key" ? `h${index} ${one.join(" ")}` : [])),
    );
    const found = await list(2, ...logins.map((login) => `-key=${login.split(" ")[3]}`));
    expect(found.toSorted()).toEqual(logins.toSorted());
  });

  test("sends as many requests for a hundred more accounts", async () => {
    const [host] = lab.hosts;
    await host.reset();
    const { keyFile: privateKeyFile, knownHostsFile } = lab.lab;
    const pool = createSessionPool();
    onTestFinished(() => pool.close());
    const session = pool.session(
      resolveLogin({ address: host.address, user: "root", privateKeyFile, knownHostsFile }),
    );
    async function count() {
      let requests = 0;
      const counting = new Proxy(session, {
        get: (target, name: "run") => (request: never) => {
          requests++;
          return target[name](request);
        },
      });
      const { routes } = await surveyAccess(counting, { host: "host", instances: [], fingerprints: [] });
      return { requests, keys: routes.filter(({ type }) => type === "key").length };
    }
    expect(await count()).toEqual({ requests: 2, keys: 2 });
    await host.must(`for i in $(seq 100); do
      echo "many$i:x:$((5000 + i)):27::/home/many$i:/bin/sh" >>/etc/passwd; mkdir /home/many$i; cp -r /root/.ssh /home/many$i
    done`);
    expect(await count()).toEqual({ requests: 2, keys: 102 });
  });
});
