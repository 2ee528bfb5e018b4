/**
 * Generates TypeScript from the `.proto` files with buf and protoc-gen-es.
 *
 *     npm run protobuf
 *
 * With `--check` it writes nothing, and fails if a generated file is out of date.
 */
import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";

/** The generated file for each `.proto` file, both relative to the repository. */
const targets = {
  "proto/analyzer.proto": "src/analyzers/loaders/analyzer.generated.ts",
  "proto/resource.proto": "src/plugins/resource/resource.generated.ts",
  "provider/server/wire/health.proto": "provider/server/wire/health.generated.ts",
  "provider/server/wire/tfplugin6.proto": "provider/server/wire/tfplugin6.generated.ts",
  "src/platform/grpc/testing/examples.proto": "src/platform/grpc/testing/examples.generated.ts",
};

const { check } = parseArgs({ options: { check: { type: "boolean" } } }).values;
const root = join(import.meta.dirname, "..");
const tools = join(root, "node_modules/.bin");
using temporary = mkdtempDisposableSync(join(tmpdir(), "conn3x-protobuf-"));
const directory = temporary.path;

// Buf compiles every .proto file below its working directory, so it runs on copies.
const sources = Object.keys(targets).map((source) => ({ source, name: source.split("/").at(-1) }));
for (const { source, name } of sources)
  writeFileSync(join(directory, name), readFileSync(join(root, source)));
const plugin = {
  local: join(tools, "protoc-gen-es"),
  out: ".",
  opt: ["target=ts", "erasable_syntax=true"],
};
const template = JSON.stringify({ version: "v2", plugins: [plugin] });
execFileSync(join(tools, "buf"), ["generate", "--template", template], {
  cwd: directory,
  stdio: "inherit",
});

for (const { source, name } of sources) {
  const code = readFileSync(join(directory, name.replace(/\.proto$/, "_pb.ts")), "utf8");
  const text = `/**\n * @module Generated from \`${source}\` by \`npm run protobuf\`. Do not edit.\n */\n${code}`;
  const target = join(root, targets[source]);
  if (!check) writeFileSync(target, text);
  else if (readFileSync(target, "utf8") !== text) {
    process.stderr.write(`${targets[source]} is out of date. Run "npm run protobuf".\n`);
    process.exitCode = 1;
  }
}
