/**
 * Checks that every exported value is used by another production file. Code that only tests need belongs with the
 * tests. Types are not checked.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const root = join(import.meta.dirname, "../..");

/**
 * The values that are exported only for tests, because testing them directly is clearer than testing them through a
 * caller.
 */
const forTests = [
  "openOutput",
  "withoutCaching",
  "foldWarnings",
  "areTriggersEquivalent",
  "temporaryFamily",
  "planMoves",
  "formatUrn",
  "lockPath",
  "foldInterval",
  "fnv1",
  "computeCreationLockId",
  "isSecretName",
  "clearSecretRegistry",
  "factsScript",
  "buildFetchScript",
  "withResponseCache",
  "ProtobufError",
  "runWithTimeLimit",
  "parseNames",
  "loginFromBlocks",
  "escapeMarkdown",
  "renderCodeBlock",
  "lookUpChecksum",
  "attributeToHost",
  "methodTables",
];

const files = ["src", "provider", "test/bench", "test/support/lab", "scripts"].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
    .filter(
      (name) =>
        /\.(ts|mjs)$/.test(name) &&
        !/\.test(-helper)?\.ts$|testing(\/|\.ts$)|^(compiler|core|engine|host\/ssh)\/index\.ts$/.test(name),
    )
    .map((name) => ({ name: join(folder, name), text: readFileSync(join(root, folder, name), "utf8") })),
);

test("every exported value is used by another file", () => {
  const users = new Map<string, Set<string>>();
  for (const { name, text } of files)
    for (const [word] of text.matchAll(/\b[A-Za-z_]\w*\b/g))
      users.getOrInsertComputed(word, () => new Set()).add(name);
  const exported = files
    .filter(
      ({ name }) =>
        name.startsWith("src/") && !/^src\/sdk\/(api|kind)\/index\.ts$|\.generated\.ts$/.test(name),
    )
    .flatMap(({ name, text }) =>
      [...text.matchAll(/^export (?:async )?(?:const|function\*?|class|let) (\w+)/gm)].map(
        ([, word = ""]) => ({ name, word }),
      ),
    );
  const unused = exported.filter(({ word }) => users.get(word)!.size === 1 && !forTests.includes(word));
  expect(unused.map(({ name, word }) => `${name}: ${word}`)).toEqual([]);
  expect(exported.length).toBeGreaterThan(500);
});
