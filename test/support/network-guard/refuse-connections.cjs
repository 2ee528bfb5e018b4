/**
 * @module Makes a Node.js process refuse TCP connections to other machines, before it sends a packet or a DNS query.
 * Each attempt is appended to the file `attempts` in this file's directory. See `network-guard.ts`.
 */
const { appendFileSync, existsSync, readFileSync } = require("node:fs");
const { Socket, isIPv4 } = require("node:net");

const loopback = /^(?:(?:::ffff:)?127(?:\.\d+){3}|0\.0\.0\.0|::1?|localhost)$/i;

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
  if (isUnixSocket || loopback.test(host) || isInLab(host)) return connect.apply(this, args);

  // RFC 6761 lets a resolver reject these names without a query, so tests use them for a host that does not exist.
  const isInvalidName = /\.invalid\.?$/i.test(host);
  if (!isInvalidName) appendFileSync(`${__dirname}/attempts`, `${host}:${options.port}\n`);
  const [syscall, code] = isInvalidName ? ["getaddrinfo", "ENOTFOUND"] : ["connect", "ENETUNREACH"];
  const error = Object.assign(new Error(`${syscall} ${code} ${host}`), { syscall, code, hostname: host });
  // A failed lookup takes the socket through the states of a real failure.
  const lookup = (_name, _options, callback) => process.nextTick(callback, error);
  return connect.call(this, { ...options, host: "refused.invalid", lookup });
};
