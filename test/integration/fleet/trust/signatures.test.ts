/** Attacks bundles and approvals as a user who can write to the backend and to Temporal. It uses the real `ssh-keygen`. */
import { execFileSync, spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { Header } from "tar";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { Approval, RunReference } from "../../../../src/fleet/run/protocol.ts";
import { signApproval, verifyApproval } from "../../../../src/fleet/trust/approval.ts";
import { loadSigner } from "../../../../src/fleet/trust/signer.ts";
import { createTrustFixture, getRefusal, request } from "./trust-fixture.ts";

const fixture = createTrustFixture();
const { alice, allow, createKey, keygen, open, stored } = fixture;
const [bob, mallory, authority] = [createKey("bob"), createKey("mallory"), createKey("authority")];
const directory = fixture.writeFiles({ "main.tf": 'output "a" { value = 1 }\n' });
const sha256 = (text: string): string => hash("sha256", text);
const storeWith = async (key: string) => fixture.store(await fixture.loadProject(directory), key);

let run: RunReference;
beforeEach(async () => {
  stored.clear();
  run = await storeWith(alice.path);
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

const getBundleKey = ({ id, bundle } = run): string => `runs/${id}/bundle-${bundle}`;
const getArchiveKey = (reference = run): string => `${getBundleKey(reference)}.files`;

function readBundle() {
  const [signature = "", message = ""] = stored.get(getBundleKey())!.split(/(?<=END SSH SIGNATURE-----\n)/);
  return { signature, message };
}

/** Stores a bundle under its correct digest, together with an archive. */
function forge(text: string, id = run.id, archive = stored.get(getArchiveKey())!): RunReference {
  const forged = { ...run, id, bundle: sha256(text) };
  stored.set(getBundleKey(forged), text).set(getArchiveKey(forged), archive);
  return forged;
}

const signAsAlice = (namespace: string, message: string): string =>
  execFileSync("ssh-keygen", ["-q", "-Y", "sign", "-n", namespace, "-f", alice.path], {
    input: message,
    encoding: "utf8",
  });

/** Issues a certificate for a key and returns its path. */
function certify(key: { path: string }, principals: string, validity = "always:forever"): string {
  keygen("-q", "-s", authority.path, "-I", "test", "-n", principals, "-V", validity, `${key.path}.pub`);
  return `${key.path}-cert.pub`;
}

describe("a bundle", () => {
  test("yields its request and its author", async () => {
    const opened = await open(run);
    expect(opened.request).toEqual(request);
    expect(opened.author).toMatchObject({
      principal: "alice",
      fingerprint: keygen("-lf", alice.path).split(" ")[1],
    });
  });

  test.each<[string, string, () => RunReference | Promise<RunReference>]>([
    [
      "a modified manifest",
      "bundle-modified",
      () => {
        stored.set(getBundleKey(), stored.get(getBundleKey())!.replace('"normal"', '"destroy"'));
        return run;
      },
    ],
    [
      "a modified manifest with a matching digest",
      "bundle-not-trusted",
      () => forge(stored.get(getBundleKey())!.replace('"normal"', '"destroy"')),
    ],
    [
      "modified files",
      "bundle-modified",
      () => {
        stored.set(getArchiveKey(), gzipSync('[["main.tf","file",0]]\n').toString("base64"));
        return run;
      },
    ],
    ["no signature", "bundle-not-trusted", () => forge(readBundle().message)],
    ["an unknown signer", "bundle-not-trusted", () => storeWith(mallory.path)],
    [
      "a signature for another purpose",
      "bundle-not-trusted",
      () => forge(signAsAlice("git", readBundle().message) + readBundle().message),
    ],
    ["another run's ID", "bundle-of-another-run", () => forge(stored.get(getBundleKey())!, "000000000000")],
    ["another workspace", "bundle-of-another-run", () => ({ ...run, workspace: "default" })],
    ["another version", "bundle-of-another-run", () => ({ ...run, version: "1.2.4" })],
    ["the empty digest of a local run", "bundle-not-trusted", () => ({ ...run, bundle: "" })],
    ["a path as its run ID", "bundle-not-trusted", () => ({ ...run, id: "../../state" })],
    ["an unknown digest", "bundle-not-found", () => ({ ...run, bundle: sha256("") })],
  ])("is refused with %s, and nothing is extracted", async (_, code, attack) => {
    const target = fixture.makeDirectory();
    expect(await getRefusal(open(await attack(), undefined, target))).toMatch(new RegExp(`^${code}:`));
    expect(readdirSync(target)).toEqual([]);
  });

  test.each([
    ['valid-before="20200101"', /^bundle-not-trusted:/],
    ['valid-after="20990101"', /^bundle-not-trusted:/],
    ['namespaces="conn3x-approval"', /^bundle-not-trusted:/],
    ['namespaces="conn3x-bundle",valid-before="20990101"', /^accepted/],
  ])("follows the option %s of its signer", async (options, result) => {
    expect(await getRefusal(open(run, allow(`alice ${options} ${alice.publicKey}`)))).toMatch(result);
  });

  test.each([
    [6.9, /^accepted/],
    [7.1, /^bundle-expired:/],
    [-1, /^bundle-expired:/],
  ])("is valid for seven days (age in days: %d)", async (days, result) => {
    vi.setSystemTime(Date.parse(JSON.parse(readBundle().message).created) + days * 86_400_000);
    expect(await getRefusal(open(run))).toMatch(result);
  });

  test("can be signed with a certificate until that expires", async () => {
    const signers = allow(`*@example.com cert-authority ${authority.publicKey}`);
    const key = createKey("certified");
    const { author } = await open(await storeWith(certify(key, "carol@example.com")), signers);
    expect(author.principal).toBe("carol@example.com");
    const expired = await storeWith(certify(key, "carol@example.com", "20200101:20200102"));
    expect(await getRefusal(open(expired, signers))).toMatch(/^bundle-not-trusted:/);
  });

  test("keeps its files under its run, in a name that does not reveal their digest", () => {
    const keys = [...stored.keys()];
    expect(keys.filter((key) => !key.startsWith(`runs/${run.id}/`))).toEqual([]);
    expect(keys.join()).not.toContain(sha256(stored.get(getArchiveKey())!));
  });
});

type Entry = readonly [path: string, type: string, sizeOrTarget?: number | string];

const packFormat1 = (...index: readonly Entry[]): Buffer => gzipSync(`${JSON.stringify(index)}\ncontent`);

function packTar(...entries: readonly Entry[]): Buffer {
  const types = { file: "File", directory: "Directory", link: "SymbolicLink", hardlink: "Link" } as const;
  const blocks = [["first", "directory"] as const, ...entries].map(([path, type, detail]: Entry) => {
    const block = Buffer.alloc(type === "file" ? 1024 : 512);
    const fields = typeof detail === "string" ? { size: 0, linkpath: detail } : { size: detail ?? 0 };
    new Header({ path, type: types[type as keyof typeof types], ...fields }).encode(block);
    if (type === "file") block.write("content", 512);
    return block;
  });
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(1024)]));
}

describe.each([
  [1, packFormat1],
  [2, packTar],
])("a hostile bundle of format %i from an allowed signer", (format, pack) => {
  function signArchive(bytes: Buffer, changes: object = {}): RunReference {
    const archive = bytes.toString("base64");
    const manifest = {
      ...JSON.parse(readBundle().message),
      files: sha256(archive),
      base: "",
      format,
      ...changes,
    };
    const message = JSON.stringify(manifest);
    return forge(signAsAlice("conn3x-bundle", message) + message, run.id, archive);
  }
  const outside = fixture.makeDirectory();
  const upwards = `${"../".repeat(20)}${outside.slice(1)}`;

  test("is extracted if it is harmless", async () => {
    const opened = await open(signArchive(pack(["a", "directory"], ["a/b", "file", 7])));
    expect(readFileSync(join(opened.configurationDirectory, "a/b"), "utf8")).toBe("content");
  });

  test.each<[string, Buffer, object?]>([
    ["a relative path", pack([`${upwards}/a`, "file", 7])],
    ["parent directories as entries", pack(["..", "directory"], ["../a", "file", 7])],
    ["an absolute path", pack([`${outside}/a`, "file", 7])],
    ["a file below a link", pack(["a", "link", outside], ["a/b", "file", 7])],
    ["a file in place of a link", pack(["a", "link", `${outside}/a`], ["a", "file", 7])],
    ["a directory in place of a link", pack(["a", "link", outside], ["a", "directory"], ["a/b", "file", 7])],
    ["its base directory", pack(["a", "file", 7]), { base: upwards }],
    ["its configuration directory", pack(), { configurationDirectory: upwards }],
    ["a linked configuration directory", pack(["a", "link", outside]), { configurationDirectory: "a" }],
    ["an unknown type of entry", pack(["a", "hardlink", "/etc/passwd"])],
    ["a size beyond the end", pack(["a", "file", 2 ** 40])],
  ])("cannot escape through %s", async (_, archive, changes) => {
    expect(await getRefusal(open(signArchive(archive, changes)))).toMatch(/^invalid-bundle:/);
    expect(readdirSync(outside)).toEqual([]);
  });

  test("cannot decompress to gigabytes", async () => {
    const member = gzipSync(Buffer.alloc(2 ** 22));
    const bomb = Buffer.concat([pack(), ...Array.from({ length: 1000 }, () => member)]);
    expect(await getRefusal(open(signArchive(bomb)))).toMatch(
      /^invalid-bundle:.* exceed the limit of 64 MiB/,
    );
  });
});

describe("an approval", () => {
  const plan = sha256("plan");
  const both = [`alice ${alice.publicKey}`, `bob ${bob.publicKey}`];
  const approve = async (key: string, approved = run) =>
    signApproval(await loadSigner(process.env, key), approved, plan);

  async function verify(approval: Approval, lines: readonly string[] = both, requiresSecondPerson = true) {
    const allowedSigners = allow(...lines);
    const { author } = await open(run, allowedSigners);
    return verifyApproval({ approval, run, allowedSigners, author, requiresSecondPerson });
  }

  test("is accepted from a second person, and from the author unless two people are required", async () => {
    expect((await verify(await approve(bob.path))).principal).toBe("bob");
    expect((await verify(await approve(alice.path), both, false)).principal).toBe("alice");
  });

  test.each<[string, () => Promise<Approval>]>([
    ["is replayed from another run", () => approve(bob.path, { ...run, id: "000000000000" })],
    ["is replayed from another workspace", () => approve(bob.path, { ...run, workspace: "default" })],
    ["is replayed from another bundle", () => approve(bob.path, { ...run, bundle: sha256("other") })],
    ["is replayed for another plan", async () => ({ ...(await approve(bob.path)), plan: sha256("other") })],
    ["is replayed after a canary batch", async () => ({ ...(await approve(bob.path)), stage: 2 })],
    ["has an unknown signer", () => approve(mallory.path)],
    ["has the empty signature of a local run", async () => ({ plan, signature: "" })],
    ["has the signature of the bundle", async () => ({ plan, signature: readBundle().signature })],
    [
      "is signed in the namespace of bundles",
      async () =>
        signApproval({ sign: async (_, message) => signAsAlice("conn3x-bundle", message) }, run, plan),
    ],
  ])("is refused if it %s", async (_, create) => {
    expect(await getRefusal(verify(await create(), both, false))).toMatch(/^approval-not-trusted:/);
  });

  test("is refused from a key that may only start runs", async () => {
    const lines = [both[0]!, `bob namespaces="conn3x-bundle" ${bob.publicKey}`];
    expect(await getRefusal(verify(await approve(bob.path), lines))).toMatch(/^approval-not-trusted:/);
  });

  test.each<[string, () => string, readonly string[]]>([
    ["the same key", () => alice.path, both],
    ["another key of the author", () => bob.path, [both[0]!, `alice ${bob.publicKey}`]],
    ["a key that a later line gives to the author", () => bob.path, [...both, `alice ${bob.publicKey}`]],
    [
      "a principal that a later line gives to the author's key",
      () => bob.path,
      [...both, `bob ${alice.publicKey}`],
    ],
    ["a key whose pattern matches the author", () => bob.path, [both[0]!, `a* ${bob.publicKey}`]],
    [
      "the author's key under another principal",
      () => alice.path,
      [
        `alice namespaces="conn3x-bundle" ${alice.publicKey}`,
        `bob namespaces="conn3x-approval" ${alice.publicKey}`,
      ],
    ],
    [
      "a certificate for the author's key under another principal",
      () => certify(alice, "bob"),
      [both[0]!, `bob cert-authority ${authority.publicKey}`],
    ],
  ])("is refused as a self-approval with %s", async (_, getKey, lines) => {
    expect(await getRefusal(verify(await approve(getKey()), lines))).toMatch(/^self-approval:/);
  });
});

describe("the signing key", () => {
  test("can be a public key whose private key is only in the agent", async () => {
    const key = createKey("in-agent", "-t", "ecdsa");
    const socket = join(fixture.root, "agent");
    const agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: ["ignore", "pipe", "ignore"] });
    onTestFinished(() => void agent.kill());
    await once(agent.stdout, "data");
    vi.stubEnv("SSH_AUTH_SOCK", socket);
    execFileSync("ssh-add", ["-q", key.path]);
    rmSync(key.path);
    const { author } = await open(await storeWith(`${key.path}.pub`), allow(`carol ${key.publicKey}`));
    expect(author.principal).toBe("carol");
    vi.stubEnv("SSH_AUTH_SOCK", "");
    expect(await getRefusal(storeWith(`${key.path}.pub`))).toMatch(/^signing-failed:.*ssh-add/);
  });

  test("is required, and is not printed if the variable holds the key itself", async () => {
    expect(await getRefusal(loadSigner({}))).toMatch(/^missing-signing-key:/);
    const key = readFileSync(alice.path, "utf8");
    const refusal = await getRefusal(loadSigner({ CONN3X_SIGNING_KEY: key }));
    expect(refusal).toMatch(/^signing-key-unreadable:/);
    expect(refusal).not.toContain(key.split("\n")[1]);
  });
});

test("reports a missing ssh-keygen or allowed_signers file", async () => {
  expect(await getRefusal(open(run, join(fixture.root, "missing")))).toMatch(/^allowed-signers-unreadable:/);
  vi.stubEnv("PATH", fixture.root);
  expect(await getRefusal(storeWith(alice.path))).toMatch(/^ssh-keygen-not-found:/);
  expect(await getRefusal(open(run))).toMatch(/^ssh-keygen-not-found:/);
});
