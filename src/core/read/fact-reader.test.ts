import { describe, expect, test } from "vitest";
import { raw, script } from "../../host/shell/script.ts";
import { HostError } from "../../host/ssh/host-error.ts";
import { type FactQuery, ResponseError } from "../../resources/framework/fact-query.ts";
import type { ReadableResourceType } from "../../resources/framework/kind.ts";
import type { FollowUpHooks } from "../../resources/framework/read-hooks.ts";
import { scriptedSession } from "../testing/session.ts";
import { createFactReader } from "./fact-reader.ts";
import { createRecentRefreshes } from "./recent-refreshes.ts";

/** Creates a test kind whose facts are the words of the response, one word for each subject. */
function createWordKind(
  closer?: FollowUpHooks<unknown, string>,
  overrides: Partial<FactQuery<string>> = {},
): ReadableResourceType<string, string> {
  return {
    type: "conn3x_word",
    read: {
      query: {
        subject: ({ name }) => String(name),
        buildScript: (names) => script`words ${names}`,
        parse(stdout, names) {
          const words = stdout.toString().trim().split(" ");
          if (words.length !== names.length) throw new ResponseError("another number of words");
          return words.map((facts) => ({ state: "present", facts }));
        },
        ...overrides,
      },
      ...(closer === undefined ? {} : { followUp: closer }),
    },
  };
}

const read = (
  session: ReturnType<typeof scriptedSession>,
  kind: ReadableResourceType<string, string>,
  ...names: readonly string[]
) => {
  const reader = createFactReader();
  return Promise.all(names.map((name) => reader.read(session, kind, { name }, "refresh")));
};

describe("createFactReader", () => {
  test("combines the reads of one event loop turn into one query without duplicate subjects", async () => {
    const session = scriptedSession([{ stdout: "A B" }]);
    const found = await read(session, createWordKind(), "a", "b", "a");
    expect(found).toEqual(["A", "B", "A"].map((facts) => ({ state: "present", facts })));
    expect(session.log).toEqual(["ask words a b"]);
  });

  // The caller adds its own full stop to the reason.
  test.each(["", ".", "...", "… .", " "])(
    "reports only the subject that breaks the response as unreadable, with the host's error (%j)",
    async (end) => {
      const replies = [
        { stdout: "A" },
        { stdout: "A" },
        { stdout: "B B", stderr: `words: b is two${end}\nmore` },
      ];
      const found = await read(scriptedSession(replies), createWordKind(), "a", "b");
      expect(found).toEqual([
        { state: "present", facts: "A" },
        { state: "unreadable", why: "could not be read: words: b is two", cause: "query-failed" },
      ]);
    },
  );

  test.each(["lost", "unreachable", "timeout", "too_much"] as const)(
    "does not retry each object after the host error %s",
    async (code) => {
      const failure = new HostError(code, "web1", "it is away", "", true);
      const session = scriptedSession([failure]);
      await expect(read(session, createWordKind(), "a", "b")).rejects.toBe(failure);
      expect(session.log).toHaveLength(1);
    },
  );

  test("does not send an empty query", async () => {
    const session = scriptedSession();
    const silent = createWordKind(undefined, {
      buildScript: () => raw(""),
      parse: () => [{ state: "absent" }],
    });
    expect(await read(session, silent, "a")).toEqual([{ state: "absent" }]);
    expect(session.log).toEqual([]);
  });

  test("runs a follow-up query if the facts require one", async () => {
    const session = scriptedSession([{ stdout: "A B" }, { stdout: "closer" }]);
    const closer: FollowUpHooks<unknown, string> = {
      buildProbe: ({ facts }) => (facts === "B" ? { type: "command", script: "look" } : undefined),
      parse: ({ response }) => response.stdout.toString(),
    };
    const found = await read(session, createWordKind(closer), "a", "b");
    expect(found).toMatchObject([{ facts: "A" }, { facts: "closer" }]);
    expect(session.log[1]).toBe("run look");
  });

  test("reports an object as unreadable if its follow-up query times out", async () => {
    const closer: FollowUpHooks<unknown, string> = {
      buildProbe: () => ({ type: "command", script: "look" }),
      parse: () => "closer",
    };
    const slow = new HostError("timeout", "web1", "it took longer than 2 s", "", true);
    const found = await read(scriptedSession([{ stdout: "A" }, slow]), createWordKind(closer), "a");
    expect(found).toMatchObject([{ state: "unreadable", why: expect.stringContaining("2 s") }]);
  });

  test("reports an object as unreadable if its follow-up response cannot be parsed", async () => {
    const closer: FollowUpHooks<unknown, string> = {
      buildProbe: () => ({ type: "script", script: script`look` }),
      parse: () => {
        throw new ResponseError("did not tell");
      },
    };
    const found = await read(scriptedSession([{ stdout: "A" }]), createWordKind(closer), "a");
    expect(found).toEqual([{ state: "unreadable", why: "did not tell" }]);
  });
});

describe("the read before a change", () => {
  const plain = createWordKind();
  const reusing = createWordKind(undefined, { reusesRefresh: true });

  test.each([
    ["reuses the preflight check once", reusing, { time: 999, hasWritten: false }, ["1", "2"]],
    ["queries the host after a second", reusing, { time: 1000, hasWritten: false }, ["2", "3"]],
    ["queries the host after any change", reusing, { time: 0, hasWritten: true }, ["2", "3"]],
    ["queries the host unless the query allows reuse", plain, { time: 0, hasWritten: false }, ["2", "3"]],
  ])("%s", async (_, kind, later, expected) => {
    let [run, queries] = [{ time: 0, hasWritten: false }, 0];
    const session = {
      ...scriptedSession(),
      query: async () => ({ status: 0, stdout: Buffer.from(String(++queries)), stderr: Buffer.alloc(0) }),
    };
    const preflight = createRecentRefreshes(
      () => run.hasWritten,
      () => run.time,
    );
    const reader = createFactReader(undefined, preflight);
    await reader.read(session, kind, { name: "a" }, "refresh");
    run = later;
    for (const facts of expected)
      expect(await reader.read(session, kind, { name: "a" }, "act")).toMatchObject({ facts });
  });
});

describe("a query that reuses a refresh", () => {
  const kind = createWordKind(undefined, { reusesRefresh: true });

  test.each([
    [["refresh", "plan_check", "refresh", "act", "verify"], "1 1 2 2 3"],
    [["refresh", "plan_check", "act"], "1 1 2"],
    [["refresh", "plan_removal", "act"], "1 2 3"],
    [["refresh", "refresh", "verify"], "1 2 3"],
  ] as const)("answers the reads %j with the responses %s", async (purposes, expected) => {
    let queries = 0;
    const session = {
      ...scriptedSession(),
      query: async () => ({ status: 0, stdout: Buffer.from(String(++queries)), stderr: Buffer.alloc(0) }),
    };
    const reader = createFactReader(
      undefined,
      createRecentRefreshes(
        () => false,
        () => 0,
      ),
    );
    const found = [];
    for (const purpose of purposes) found.push(await reader.read(session, kind, { name: "a" }, purpose));
    expect(found).toMatchObject(expected.split(" ").map((facts) => ({ facts })));
  });
});
