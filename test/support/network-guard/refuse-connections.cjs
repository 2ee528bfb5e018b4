/**
 * @module Makes a Node.js process refuse TCP connections to other machines, before it sends a packet or a DNS query.
 * The Node.js processes below it load this file too.
 * Each attempt is appended to the file `attempts` in this file's directory. See `network-guard.ts`.
 */
const childProcess = require("node:child_process");
const { appendFileSync, existsSync, readFileSync } = require("node:fs");
const { BlockList, Socket, isIPv4 } = require("node:net");

const loopback = new BlockList();
loopback.addSubnet("127.0.0.0", 8);
loopback.addAddress("0.0.0.0");
loopback.addRange("::", "::1", "ipv6");
const isLoopback = (host) => host === "localhost" || loopback.check(host, isIPv4(host) ? "ipv4" : "ipv6");

/** Checks whether an address is in the /24 subnet of a lab's bridge. The kernel lists networks in little-endian order. */
function isInLab(address) {
  if (!isIPv4(address) || !existsSync("/proc/net/route")) return false;
  const network = Buffer.from([...address.split(".", 3), 0].reverse()).toString("hex");
  return new RegExp(`^cx-\\w+\\t${network}\\t`, "im").test(readFileSync("/proc/net/route", "utf8"));
}

const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  // `net.connect` passes its arguments as one array.
  const [first, second] = args.flat();
  const options =
    typeof first === "object" ? first : { port: first, host: typeof second === "string" && second };
  const host = options.host || "localhost";
  const isUnixSocket = options.path || Number.isNaN(Number(options.port));
  if (isUnixSocket || isLoopback(host) || isInLab(host)) return connect.apply(this, args);

  // RFC 6761 lets a resolver reject these names without a query, so tests use them for a host that does not exist.
  const isInvalidName = /\.invalid\.?$/i.test(host);
  if (!isInvalidName) appendFileSync(`${__dirname}/attempts`, `${host}:${options.port}\n`);
  const [syscall, code] = isInvalidName ? ["getaddrinfo", "ENOTFOUND"] : ["connect", "ENETUNREACH"];
  const error = Object.assign(new Error(`${syscall} ${code} ${host}`), { syscall, code, hostname: host });
  // A failed lookup takes the socket through the states of a real failure.
  const lookup = (_name, _options, callback) => process.nextTick(callback, error);
  return connect.call(this, { ...options, host: "refused.invalid", lookup });
};

const option = `--require ${JSON.stringify(__filename)}`;
const addOption = (options = "") => (options.includes(option) ? options : `${option} ${options}`.trim());
process.env.NODE_OPTIONS = addOption(process.env.NODE_OPTIONS);

// Most tests give a program its own environment, which would drop the option.
const { spawn } = childProcess.ChildProcess.prototype;
childProcess.ChildProcess.prototype.spawn = function (options) {
  const name = "NODE_OPTIONS=";
  const given = options.envPairs.find((pair) => pair.startsWith(name));
  const others = options.envPairs.filter((pair) => pair !== given);
  return spawn.call(this, { ...options, envPairs: [...others, name + addOption(given?.slice(name.length))] });
};
const guardEnvironment = (argument) =>
  argument?.env
    ? { ...argument, env: { ...argument.env, NODE_OPTIONS: addOption(argument.env.NODE_OPTIONS) } }
    : argument;
for (const name of ["spawnSync", "execFileSync", "execSync"]) {
  const original = childProcess[name];
  childProcess[name] = (...args) => original(...args.map(guardEnvironment));
}
require("node:module").syncBuiltinESMExports();
