import { expect, onTestFinished, test } from "vitest";
import { raw } from "../../../src/host/shell/script.ts";
import { createHostSession } from "../../../src/host/ssh/host-session.ts";
import { demoSession } from "../../../src/host/ssh/testing/demo-session.ts";
import { createTransport } from "../../../src/host/ssh/transport/choose-transport.ts";
import { createConnectionLimiter } from "../../../src/host/ssh/transport/connection-limit.ts";
import type { Transport } from "../../../src/host/ssh/transport/transport.ts";

const demo = demoSession();

test("closes idle connections, so that six sessions can share the descriptors of two", async () => {
  const transport = createTransport();
  let [open, mostOpen] = [0, 0];
  const counting: Transport = {
    async connect(login, signal) {
      mostOpen = Math.max(mostOpen, ++open);
      const connection = await transport.connect(login, signal);
      void connection.ended.then(() => open--);
      return connection;
    },
  };
  const limiter = createConnectionLimiter(counting, 44);
  const sessions = Array.from({ length: 6 }, () => createHostSession(demo.session.login, limiter.transport));
  onTestFinished(async () => void (await Promise.all(sessions.map((session) => session.close()))));
  limiter.holders = () => sessions;

  for (const word of ["first", "again"]) {
    const results = await Promise.all(sessions.map((session) => session.query(raw(`echo ${word}`))));
    expect(results.map(({ stdout }) => stdout.toString())).toEqual(Array(6).fill(`${word}\n`));
  }
  expect(mostOpen).toBe(2);
});

test("keeps an idle connection open while a change may need it for a rollback", async () => {
  const session = createHostSession(demo.session.login, createTransport());
  onTestFinished(() => session.close());
  await session.query(raw(":"));
  await session.access.holdConnection(async () => expect(session.closeIfIdle()).toBeUndefined());
  expect(session.closeIfIdle()).toBeInstanceOf(Promise);
});
