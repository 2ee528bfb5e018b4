import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { createFetchResponseParser, type FetchedPath } from "./fetch-response.ts";

const token = "conn3x-0123456789abcdef";
const entry = (path: string, label: string): string => `${path}${token}-${label}\n`;
const file = (path: string, content: string): string => entry(path, "file") + entry(content, "end");

function open(pattern = "/var/log", maxBytes = 1000) {
  const events: string[] = [];
  let content = "";
  const show = (path: FetchedPath): string => path.join("|");
  const parser = createFetchResponseParser(
    { host: "web1", pattern, token, maxBytes },
    {
      directory: (path) => void events.push(`directory ${show(path)}`),
      beginFile: (path) => void events.push(`file ${show(path)}`),
      write(chunk) {
        content += chunk.toString("latin1");
      },
      endFile(isComplete) {
        events.push(`${isComplete ? "end" : "failed"} ${content}`);
        content = "";
      },
      omitted: (path, reason) => void events.push(`${reason} ${show(path)}`),
    },
  );
  const push = (text: string): void => parser.push(Buffer.from(text, "latin1"));
  return { events, push, isComplete: parser.isComplete, received: () => content };
}

test("reports the same entries wherever the response is split", async () => {
  const binary = `\0\xff\r\n${token.slice(0, -1)}`;
  const response = [
    entry("/var/log", "directory"),
    file("/var/log/a\nb", binary),
    entry("/var/log/l", "link"),
    entry("/var/log/c", "file") + entry("half", "failed"),
    entry("", "done"),
  ].join("");
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: response.length }), (size) => {
      const { events, push, isComplete } = open();
      for (let at = 0; at < response.length; at += size) push(response.slice(at, at + size));
      expect(isComplete()).toBe(true);
      expect(events).toEqual([
        "directory var|log",
        "file var|log|a\nb",
        `end ${binary}`,
        "link var|log|l",
        "file var|log|c",
        "failed half",
      ]);
    }),
  );
});

test("passes on content before the file has ended", () => {
  const { push, received, isComplete } = open();
  push(entry("/var/log", "file") + "x".repeat(900));
  expect(received().length).toBeGreaterThan(900 - token.length);
  expect(isComplete()).toBe(false);
});

describe("a hostile host", () => {
  test.each([
    ["/var/log", "/var/log/../../../etc/passwd"],
    ["/var/log", "/var/log/.."],
    ["/var/log", "/var/log/./a"],
    ["/var/log", "/var/log//a"],
    ["/var/log", "/var/log/"],
    ["/var/log", "/var/log/a\0b"],
    ["/var/log", "var/log/a"],
    ["/var/log", "/var/logs"],
    ["/var/log", "/var"],
    ["/var/log", "/etc/passwd"],
    ["/var/log", ""],
    ["/var/log", `/var/log/${"a".repeat(9000)}`],
    ["/var/*.log", "/var/a.txt"],
    ["/var/*", "/var/.profile"],
    ["/var/.*", "/var/.."],
    ["/", "/../a"],
    ["/", "/"],
  ])("cannot answer a request for %s with the file %j", (pattern, path) => {
    const { events, push } = open(pattern);
    expect(() => push(file(path, "x"))).toThrow(expect.objectContaining({ code: "invalid_response" }));
    expect(events).toEqual([]);
  });

  test.each([
    ["an unknown label", entry("/var/log/a", "symlink"), "invalid_response"],
    ["an entry inside a file", entry("/var/log/a", "file").repeat(2), "invalid_response"],
    ["an entry after the end", entry("", "done") + file("/var/log/a", ""), "invalid_response"],
    ["an endless name", "/var/log/".padEnd(20_000, "a"), "invalid_response"],
    ["an endless file", entry("/var/log/a", "file") + "x".repeat(2000), "too_much"],
    ["many small files", file("/var/log/a", "x".repeat(100)).repeat(11), "too_much"],
    ["endless long names", entry("/var/log/".padEnd(8000, "a"), "link").repeat(2100), "too_much"],
    ["endless directories", entry(`/var/log${"/a".repeat(1000)}`, "directory").repeat(1000), "too_much"],
  ])("is stopped if it sends %s", (_, response, code) => {
    expect(() => open().push(response)).toThrow(expect.objectContaining({ code }));
  });
});
