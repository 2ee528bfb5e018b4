/**
 * @module Selects the proxy for a URL by the rules of Go's standard library, so that the same variables have the same
 * effect on Conn3x and on OpenTofu.
 * Source: https://pkg.go.dev/golang.org/x/net/http/httpproxy
 */
import { BlockList, isIP } from "node:net";
import { domainToASCII } from "node:url";
import { HttpError } from "./http-error.ts";

/** The proxies for both URL schemes. Each is a URL or `host[:port]`, and may contain a login. */
export interface ProxySettings {
  readonly httpProxy?: string | undefined;
  readonly httpsProxy?: string | undefined;
  /** The comma-separated domains, IP addresses and CIDR ranges that are contacted directly, or `*` for all. */
  readonly noProxy?: string | undefined;
}

/** Reads `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`. The lower-case variable applies if the upper-case one is empty. */
export const readProxySettings = (environment: NodeJS.ProcessEnv): ProxySettings => ({
  // A CGI server sets HTTP_PROXY from a header of the request (CVE-2016-5386).
  httpProxy: environment.REQUEST_METHOD ? undefined : environment.HTTP_PROXY || environment.http_proxy,
  httpsProxy: environment.HTTPS_PROXY || environment.https_proxy,
  noProxy: environment.NO_PROXY || environment.no_proxy,
});

/**
 * Returns the proxy for a URL, or undefined for a direct connection. Loopback addresses never use a proxy.
 *
 * @throws HttpError if the proxy's address is invalid. Go would connect directly, which bypasses the intended route.
 */
export function selectProxy(url: URL, settings: ProxySettings): URL | undefined {
  const isSecure = url.protocol === "https:";
  const proxy = isSecure ? settings.httpsProxy : settings.httpProxy;
  if (!proxy) return undefined;
  const host = bareHostName(url);
  const port = url.port || (isSecure ? "443" : "80");
  const exemptions = ["127.0.0.0/8", "::1", ...(settings.noProxy ?? "").split(",")];
  if (host === "localhost" || exemptions.some((entry) => matches(entry.trim().toLowerCase(), host, port)))
    return undefined;
  return parseProxyUrl(proxy, isSecure ? "HTTPS_PROXY" : "HTTP_PROXY");
}

/** Returns the host name of a URL without the brackets of an IPv6 address. */
export const bareHostName = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, "");

/** Parses the address of a proxy. Errors do not quote the address, because it may contain a password. */
function parseProxyUrl(text: string, variable: string): URL {
  const address = /^[a-z][a-z\d+.-]*:\/\//i.test(text) ? text : `http://${text}`;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  // In "user:12/34@proxy", the parser takes the login for the host, which messages would then show.
  if (url === undefined || `${url.pathname}${url.search}${url.hash}`.includes("@"))
    throw new HttpError(
      `the proxy address (${variable}) is not a valid URL. Percent-encode any special characters in its login`,
      "ERR_INVALID_PROXY",
    );
  if (url.protocol !== "http:" && url.protocol !== "https:")
    throw new HttpError(
      `the proxy address (${variable}) must begin with http:// or https://. Other proxies, such as SOCKS, are not supported`,
      "ERR_INVALID_PROXY",
    );
  return url;
}

/** Checks whether one lower-case entry of `NO_PROXY` covers a host and port. */
function matches(entry: string, host: string, port: string): boolean {
  if (entry === "*") return true;
  const [, network, prefix] = /^(.+)\/(\d{1,3})$/.exec(entry) ?? [];
  if (network !== undefined) return isInNetwork(host, network, Number(prefix));
  const [, name = entry, entryPort = ""] =
    /^\[(.*)\]:(.*)$/.exec(entry) ?? /^([^:]*):([^:]*)$/.exec(entry) ?? [];
  if (name === "" || (entryPort !== "" && entryPort !== port)) return false;
  if (isIP(name) !== 0) return isInNetwork(host, name, addressBits(name));
  if (isIP(host) !== 0) return false;
  const suffix = name.replace(/^\*?\./, "");
  const domain = /^[ -~]*$/.test(suffix) ? suffix : domainToASCII(suffix);
  // An entry with a leading dot covers only the subdomains.
  return host.endsWith(`.${domain}`) || (suffix === name && host === domain);
}

const addressBits = (address: string): number => (isIP(address) === 4 ? 32 : 128);
const addressFamily = (address: string) => (isIP(address) === 4 ? "ipv4" : "ipv6");

function isInNetwork(host: string, network: string, prefix: number): boolean {
  if (isIP(host) === 0 || isIP(network) === 0 || prefix > addressBits(network)) return false;
  // BlockList would find every IPv4 address in ::/0.
  if (isIP(host) === 4 && isIP(network) === 6 && prefix < 96) return false;
  const list = new BlockList();
  list.addSubnet(network, prefix, addressFamily(network));
  return list.check(host, addressFamily(host));
}
