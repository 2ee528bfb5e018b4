/** Tests how `conn3x init` downloads archives. GNU tar and Python create the archives. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, onTestFinished, test } from "vitest";
import { resolveEntries } from "../../../src/cli/modules/package-files.ts";
import { readArchive } from "../../../src/cli/modules/read-archive.ts";
import { withHeader } from "../../../src/compiler/outputs/generated-file-header.ts";
import { temporaryPath } from "../../../src/platform/files/replace-file.ts";
import { startProxyServer } from "../../../src/platform/http/testing/proxy-server.ts";
import { useModuleProject, versionModule } from "./module-project.ts";
import { privateLogin, publish, startModuleServer, writeFiles } from "./module-server.ts";

describe("downloads", () => {
  const project = useModuleProject();
  const url = (path: string) => `https://${project.server.host}/${path}`;

  /** Publishes a module in the directory `lib-1.0` of an archive. */
  function pack(name: string, version: string, format = name.endsWith(".zip") ? "zip" : "tar"): void {
    writeFiles(project.served, { ...versionModule(version, "lib-1.0"), "private/keep": "" });
    const command = format === "zip" ? ["python3", "-m", "zipfile", "-c"] : ["tar", "-czf"];
    execFileSync(command[0]!, [...command.slice(1), name, "lib-1.0"], { cwd: project.served });
  }

  test.each(["lib.zip", "lib.tar.gz"])("pins the content of %s and rejects a replacement", async (name) => {
    pack(name, "one");
    project.call(url(`${name}//*`));
    await project.run(0, "init -no-exec");
    expect(await project.run(0, "plan")).toContain('version = "one"');
    pack(name, "two");
    project.forget();
    expect(await project.run(1, "init")).toContain("Downloaded module does not match conn3x.lock.json");
    expect(existsSync(join(project.directory, ".conn3x/modules/m"))).toBe(false);
  });

  test("does not install added files that the pin omits because they look generated", async () => {
    pack("lib.tar.gz", "one");
    project.call(url("lib.tar.gz//*"));
    await project.run(0, "init");
    const added = [
      "lib-1.0/files/conn3x_secrets.tf",
      "lib-1.0/other/conn3x_override.tf",
      temporaryPath("lib-1.0/a.circuit.tf"),
    ];
    for (const path of added) writeFiles(project.served, { [path]: withHeader("x", "forged") });
    pack("lib.tar.gz", "one");
    project.forget();
    await project.run(0, "init -lockfile=readonly");
    expect(added.filter((path) => existsSync(join(project.directory, ".conn3x/modules/m", path)))).toEqual(
      [],
    );
  });

  test("accepts a package while another process writes one of its generated files", async () => {
    pack("lib.tar.gz", "one");
    project.call(url("lib.tar.gz//*"));
    await project.run(0, "init");
    writeFiles(project.directory, { [temporaryPath(".conn3x/modules/m/lib-1.0/a.circuit.tf")]: "" });
    expect(await project.run(0, "plan")).toContain('version = "one"');
  });

  test("verifies the checksum parameter, and keeps other parameters out of the lock file", async () => {
    pack("download", "one", "zip");
    const digest = String(execFileSync("sha256sum", [join(project.served, "download")])).slice(0, 64);
    const source = (checksum: string) =>
      url(`download//lib-1.0?token=s3cret%20a&archive=zip&checksum=sha256:${checksum}`);
    project.call(source("0".repeat(64)));
    const failure = await project.run(1, "init");
    expect(failure).toContain(`found: sha256:${digest}`);
    project.call(source(digest));
    expect(failure + (await project.run(0, "init")) + project.read("conn3x.lock.json")).not.toContain(
      "s3cret",
    );
    expect(project.server.requests.at(-1)?.url).toBe("/download?token=s3cret%20a");
  });

  test("sends the login from .netrc only to its own machine", async () => {
    const { host, routes } = project.server;
    const other = await startModuleServer(project.served);
    const [user, password] = privateLogin.split(":");
    pack("private/lib.tgz", "one");
    project.call(url("private/lib.tgz//lib-1.0"));
    writeFiles(project.home, { ".netrc": `default login ${user} password ${password}\n` });
    expect(await project.run(1, "init")).toContain(`HTTP status 401. Check the login for "machine ${host}"`);
    writeFiles(project.home, {
      ".netrc": `machine a login b password c\nmachine ${host}\n login ${user}\n password ${password}\n`,
    });
    await project.run(0, "init");
    routes.set("/private/lib.tgz", (_, response) =>
      response.writeHead(302, { location: `https://${other.host}/private/lib.tgz` }).end(),
    );
    await project.run(1, "init -upgrade").finally(other.close);
    expect(other.requests).toEqual([{ url: "/private/lib.tgz", login: "" }]);
  });

  test("downloads through the proxy in HTTPS_PROXY", async () => {
    pack("lib.zip", "one");
    const request = "req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=modules.test".split(" ");
    const pem = execFileSync("openssl", request, { encoding: "utf8", stdio: "pipe" });
    const server = await startModuleServer(project.served, { certificatePem: pem, privateKeyPem: pem });
    const proxy = await startProxyServer();
    onTestFinished(() => proxy.close().finally(server.close));
    // Only the proxy can resolve this name.
    const host = server.host.replace("localhost", "modules.test");
    project.call(`https://${host}/lib.zip//*`);
    await project.run(0, "init", { env: { ...server.env, HTTPS_PROXY: proxy.url } });
    expect(proxy.requests).toEqual([`CONNECT ${host}`]);
    expect(await project.run(0, "plan")).toContain('version = "one"');
  });

  test("verifies the server's certificate through a proxy", async () => {
    const proxy = await startProxyServer();
    // Conn3x never uses a proxy for localhost, and the certificate has no other name.
    const env = { HTTPS_PROXY: proxy.url };
    project.call(url("lib.zip").replace("localhost", "modules.test"));
    expect(await project.run(1, "init", { env }).finally(() => proxy.close())).toContain(
      "does not match its host name",
    );
    expect(proxy.requests).toEqual([`CONNECT ${project.server.host.replace("localhost", "modules.test")}`]);
  });

  test("trusts the authority in SSL_CERT_FILE", async () => {
    pack("lib.zip", "one");
    project.call(url("lib.zip//*"));
    await project.run(0, "init", { env: { NODE_EXTRA_CA_CERTS: "" } });
    expect(await project.run(0, "plan")).toContain('version = "one"');
  });

  test("refuses a redirect to HTTP and an untrusted certificate", async () => {
    project.server.routes.set("/lib.zip", (_, response) =>
      response.writeHead(302, { location: "http://127.0.0.1:1/lib.zip" }).end(),
    );
    project.call(url("lib.zip"));
    expect(await project.run(1, "init")).toContain("redirected to an unencrypted http: address");
    const env = { NODE_EXTRA_CA_CERTS: "", SSL_CERT_FILE: "" };
    expect(await project.run(1, "init", { env })).toContain("self-signed");
  });

  test("follows X-Terraform-Get and its meta tag, but not to a local repository", async () => {
    const { routes } = project.server;
    const commit = publish(join(project.served, "lib.git"), versionModule("one", "web"));
    const point = (path: string, source: string) =>
      routes.set(path, (_, response) => response.writeHead(204, { "X-Terraform-Get": source }).end());
    routes.set("/vanity", (_, response) =>
      response.end(`<head><meta name="terraform-get" content="${url("next")}"></head>`),
    );
    point("/next", `git::${url("lib.git//web?ref=v1")}`);
    project.call(url("vanity"));
    await project.run(0, "init");
    expect(project.pins()[url("vanity")]).toMatchObject({ commit });
    expect(await project.run(0, "plan")).toContain('version = "one"');
    point("/next", `git::file://${project.served}/lib.git`);
    expect(await project.run(1, "init -upgrade")).toContain("a repository on this machine");
    point("/next", url("vanity"));
    expect(await project.run(1, "init -upgrade")).toContain("redirected too many times");
  });
});

describe("hostile archives", () => {
  /** Runs Python statements that add entries with `add(name, content, type, link)`, and returns the archive. */
  const build = (format: "zip" | "tar.gz", statements: string): Buffer =>
    execFileSync("python3", [
      "-c",
      `import io, sys, tarfile, zipfile
out = io.BytesIO()
archive = ${format === "zip" ? 'zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED)' : 'tarfile.open(fileobj=out, mode="w:gz")'}
def add(name, content=b"", type=tarfile.REGTYPE, link=""):
    if isinstance(archive, zipfile.ZipFile):
        info = zipfile.ZipInfo(name)
        info.external_attr = (0o120777 if link else 0o100644) << 16
        return archive.writestr(info, link or content, zipfile.ZIP_DEFLATED)
    info = tarfile.TarInfo(name)
    info.size, info.type, info.linkname = len(content), type, link
    archive.addfile(info, io.BytesIO(content))
symlink = lambda name, target: add(name, type=tarfile.SYMTYPE, link=target)
hardlink = lambda name, target: add(name, type=tarfile.LNKTYPE, link=target)
${statements}
archive.close()
sys.stdout.buffer.write(out.getvalue())`,
    ]);

  const extract = async (format: "zip" | "tar.gz", archive: Buffer) => {
    const { files, skippedLinks } = resolveEntries(await readArchive(archive, format));
    return {
      files: Object.fromEntries([...files].map(([path, { content }]) => [path, String(content)])),
      skippedLinks,
    };
  };

  test("rejects a sparse file instead of omitting it", () =>
    expect(extract("tar.gz", build("tar.gz", 'add("disk", type=tarfile.GNUTYPE_SPARSE)'))).rejects.toThrow(
      '"disk" as a sparse file',
    ));

  describe.each(["zip", "tar.gz"] as const)("%s", (format) => {
    test.each([
      'add("../x")',
      'add("a/../../x")',
      'add("/tmp/x")',
      'add("..\\\\x/y")',
      'add("a\\nb")',
      'symlink("a", "/tmp"); add("a/x")',
    ])("rejects %s", (statements) =>
      expect(extract(format, build(format, statements))).rejects.toThrow("unsafe path"),
    );

    test("keeps a backslash in the name of a systemd unit", async () => {
      const { files } = await extract(format, build(format, 'add(r"d/srv-a\\x2db.mount", b"text")'));
      expect(files).toEqual({ "d/srv-a\\x2db.mount": "text" });
    });

    test("copies links inside the package and skips the others", async () => {
      const archive = build(
        format,
        `add("d/f", b"text"); add("d/.GIT/config"); symlink("copy", "d"); symlink("d/root", ".."); symlink("loop", "loop")
symlink("up", "d/root/../x"); symlink("absolute", "/etc/passwd")`,
      );
      expect(await extract(format, archive)).toEqual({
        files: { "d/f": "text", "copy/f": "text" },
        skippedLinks: expect.toSatisfy(
          (paths: string[]) => paths.toSorted().join() === "absolute,copy/root,d/root,loop,up",
        ),
      });
    });

    test("rejects links that multiply the files", async () => {
      const statements = `add("0/f")\nfor n in range(1, 30): symlink(f"{n}/a", f"../{n-1}"); symlink(f"{n}/b", f"../{n-1}")`;
      await expect(extract(format, build(format, statements))).rejects.toThrow("more than 50000 files");
    });

    test("rejects a decompression bomb", async () => {
      const archive = build(format, 'add("zeros", bytes(257 * 2**20))');
      await expect(extract(format, archive)).rejects.toThrow("larger than 256 MiB");
    });

    test("rejects a truncated archive and a web page", async () => {
      const archive = build(format, 'add("f", b"text" * 100)');
      for (const body of [archive.subarray(0, -20), Buffer.from("<html>")])
        await expect(extract(format, body)).rejects.toThrow(`not a valid ${format} archive`);
    });
  });

  test("reads a backslash as a separator in a zip archive from Windows", async () => {
    const statements =
      'add("d\\\\"); add(r"d\\f", b"text")\nfor info in archive.infolist(): info.create_system = 0';
    expect((await extract("zip", build("zip", statements))).files).toEqual({ "d/f": "text" });
  });

  test("copies hard links inside a tar archive, and skips other hard links and devices", async () => {
    const statements = `add("d/f", b"text"); hardlink("e/g", "d/f"); hardlink("h", "/etc/passwd"); hardlink("i", "../x")
add("null", type=tarfile.CHRTYPE); add("pipe", type=tarfile.FIFOTYPE)`;
    expect(await extract("tar.gz", build("tar.gz", statements))).toEqual({
      files: { "d/f": "text", "e/g": "text" },
      skippedLinks: ["h", "i"],
    });
  });

  test("rejects a tar archive that is compressed twice, and a zip entry that understates its size", async () => {
    await expect(extract("tar.gz", gzipSync(build("tar.gz", 'add("f")')))).rejects.toThrow("not a valid");
    const zip = build("zip", 'add("f", bytes(100000))');
    // The uncompressed size is at offset 24 of the central directory's header, and at offset 22 of the local one.
    for (const offset of [22, zip.indexOf("PK\x01\x02") + 24]) zip.writeUInt32LE(10, offset);
    await expect(extract("zip", zip)).rejects.toThrow("not a valid");
  });
});
