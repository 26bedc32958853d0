import { copyFileSync } from "node:fs";
import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "../../compose/support/docker-node.ts";
import { installCondaPackages } from "../../conda-packages.ts";

export const S3_KEY = "s3-secret-key";

/** Starts MinIO for the user `backup`, with its files in /srv/s3, and returns a bucket's address for restic. */
export async function serveS3(server: FleetNode): Promise<string> {
  const prefix = await installCondaPackages(["minio-server"]);
  if (prefix === null) throw new Error("could not install MinIO from conda-forge");
  copyFileSync(`${prefix}/bin/minio`, `${server.root}/usr/local/bin/minio`);
  const settings = `-E MINIO_ROOT_USER=backup -E MINIO_ROOT_PASSWORD=${S3_KEY} -E MINIO_UPDATE=off -E MINIO_BROWSER=off -E HOME=/root`;
  await sh(
    server,
    `systemd-run -q ${settings} minio server /srv/s3\nuntil curl -sf 127.0.0.1:9000/minio/health/ready; do sleep 0.2; done`,
  );
  return `s3:http://${(await sh(server, "hostname -I")).split(" ")[0]}:9000/backups`;
}
