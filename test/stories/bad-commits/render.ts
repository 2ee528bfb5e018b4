/** @module Renders a deployment as circuit files. */
import { renderBlock, renderSettings } from "../edits/render.ts";
import { type Deployment, type File, findService, type Member, type Service } from "./deployment.ts";
import { interruptMarker, renderHealthCheck } from "./services.ts";

const renderKind = (kind: string, settings: object) => renderBlock(kind, renderSettings(settings));

const renderStep = (name: string, kind: string, settings: object, handler?: string) =>
  renderBlock(`step "${name}"`, [renderKind(kind, settings), handler && `notify = [${handler}]`]);

function renderContent({ role, id, version, defect }: File, service: Service["name"]): string {
  const body = `${id}-${defect === "unhealthy" ? "error" : version}`;
  const typo = defect === "typo" ? "retrun 200;\n" : "";
  if (service === "shop")
    return `${role === "library" ? `provides=true; : ${body}` : `page ${body}`}\n${id === "a" ? "needs=true\n" : ""}${typo}`;
  if (role === "library") return `map $host $library { default ${body}; }\n${typo}`;
  const header = id === "a" ? " add_header Library $library;" : "";
  return `server { listen 80; listen [::]:80; server_name ${id}.localhost;${header} return 200 ${body}; }\n${typo}`;
}

function renderNginx({ version, defect }: Service): string {
  const answer = (body: string) => ({ locations: { "/": `return 200 ${body};` } });
  const sites = {
    fallback: answer("none"),
    main: {
      names: ["main.localhost"],
      tls: { certificate: "/etc/nginx/certificate.pem", key: "/etc/nginx/key.pem" },
      ...answer(`main-${version}`),
      ...(defect === "typo" && { directives: ["retrun 200;"] }),
      ...(defect === "unhealthy" && { port: 22 }),
    },
  };
  return renderKind('module "nginx"', { source: "conn3x//nginx", sites });
}

/** The type `forking` makes a start fail if the files are invalid, and end only when the port is open. */
const renderUnit = (release: string, defect: Service["defect"]): string => `[Unit]
StartLimitIntervalSec=0
[Service]
Type=forking
RuntimeDirectory=shop
Environment=VERSION=${release}
ExecStart=/usr/local/bin/${defect === "typo" ? "shpo" : "shop"} serve ${defect === "unhealthy" ? 8008 : 8080}
[Install]
WantedBy=multi-user.target
`;

/**
 * Returns the contents of the deployment's files by their paths.
 * @param tlsFiles the result of `readTlsFiles`
 * @param settings the lines that the circuit starts with
 */
export function renderFiles(
  deployment: Deployment,
  tlsFiles: Readonly<Record<string, string>>,
  settings: readonly string[],
): Readonly<Record<string, string>> {
  const files: Record<string, string> = {};
  const service = findService(deployment);
  const directory = `/etc/${service.name}/conf.d`;
  const action = service.name === "nginx" ? "reload" : "restart";
  const localHandler = `handler.${action}`;
  const mainHandler = service.isModule ? `module.${service.name}.${localHandler}` : localHandler;

  const renderHandler = (isExposed = false) =>
    renderBlock(`handler "${action}"`, [
      isExposed && "expose = true",
      renderKind("service", { name: service.name, action }),
      service.hasCheck &&
        renderBlock("check", [
          renderKind("command", {
            run: service.name === "nginx" ? "nginx -t -q" : "/usr/local/bin/shop check",
          }),
        ]),
      renderBlock("verify", [
        renderKind("wait_for", { command: renderHealthCheck(service.name), timeout: 3 }),
      ]),
    ]);

  function writeModule(name: string, blocks: readonly unknown[], variables = ""): string {
    files[`modules/${name}/main.circuit.hcl`] = `${variables}${renderBlock(`circuit "${name}"`, blocks)}\n`;
    return `source = "./modules/${name}"`;
  }

  function renderShop({ isModule, version, defect }: Service): string {
    const content = renderUnit(isModule ? `\${var.release}` : String(version), defect);
    const blocks = [
      renderStep("unit", "systemd_unit", { name: "shop.service", content }, localHandler),
      renderStep("service", "service", { name: "shop", running: true, enabled: true }),
      renderHandler(isModule),
    ];
    if (!isModule) return blocks.join("\n");
    const source = writeModule("shop", blocks, 'variable "release" { type = number }\n');
    return renderBlock('module "shop"', [source, `release = ${version}`]);
  }

  function renderEdit(file: File, kind: "line" | "block", handler: string | undefined): string {
    const content = renderContent(file, service.name);
    const line = `${content.trim().replaceAll("\n", service.name === "shop" ? "; " : " ")} # ${file.name}`;
    const settings = kind === "line" ? { line } : { name: file.name, content };
    return renderStep(file.step, kind, { path: `${directory}/edited-${file.id}.conf`, ...settings }, handler);
  }

  function renderMember(member: Member, handler: string | undefined): string {
    switch (member.kind) {
      case "tree":
        for (const file of member.members)
          files[`${member.name}/${file.name}.conf`] = renderContent(file, service.name);
        return renderStep(member.name, "tree", { path: directory, source: member.name }, handler);
      case "fragments": {
        const parts = Object.fromEntries(
          member.members.map((file) => [file.name, renderContent(file, service.name)]),
        );
        return renderStep(
          member.name,
          "fragments",
          { path: `${directory}/${member.name}.conf`, parts },
          handler,
        );
      }
      case "file": {
        if (member.edit) return renderEdit(member, member.edit, handler);
        const pem = tlsFiles[`${member.role}-${member.version}`];
        const settings = {
          path: `/etc/${service.name}/${pem ? `${member.name}.pem` : `conf.d/${member.name}.conf`}`,
          content: pem ?? renderContent(member, service.name),
          mode: member.role === "key" ? "0600" : "0644",
        };
        return renderStep(member.step, "file", settings, handler);
      }
      case "failure":
        return renderStep("failure", "command", { run: "exit 1" });
      case "pause":
        // A command would be a limit of the guarantee, because old files may not suit its change.
        return renderStep("pause", "wait_for", { command: `touch ${interruptMarker}; false`, timeout: 20 });
      case "service":
        return member.name === "nginx" ? renderNginx(member) : renderShop(member);
      case "module": {
        const { name, hasHandler, members } = member;
        const steps = members.map((step) => renderMember(step, hasHandler ? localHandler : undefined));
        const source = writeModule(name, [...steps, hasHandler && renderHandler()]);
        return renderBlock(`module "${name}"`, [source, !hasHandler && `notify = [${mainHandler}]`]);
      }
    }
  }

  const header = [...settings, 'allow_findings = { "security/plain-secret" = "The keys are disposable." }'];
  const members = deployment.map((member) => renderMember(member, mainHandler));
  return {
    ...files,
    "web.circuit.hcl": `${renderBlock('circuit "web"', [...header, ...members])}\n`,
  };
}
