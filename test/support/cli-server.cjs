/** @module Runs commands of the built CLI one after another. `reused-cli.ts` starts this program and sends the requests. */
const { once } = require("node:events");
const { clearSecretRegistry, runCli } = require(process.argv[2]);

const writers = [process.stdout, process.stderr].map((stream) => stream.write.bind(stream));
// One pipe keeps the order of the two streams.
if (process.argv[3] === "true") process.stderr.write = process.stdout.write.bind(process.stdout);

process.on("message", async ({ directory, args }) => {
  // A secret that an earlier command registered would be masked even if this command leaks it.
  clearSecretRegistry();
  process.chdir(directory);
  const status = await runCli(args);
  // A command has ended when its own process would exit, so a leaked connection or timer still fails the test.
  process.channel.unref();
  await once(process, "beforeExit");
  process.channel?.ref();
  process.chdir("/");
  for (const write of writers) write(`\0exit ${status}\0`);
});
