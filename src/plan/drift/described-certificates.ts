import { X509Certificate } from "node:crypto";

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]{1,32768}-----END CERTIFICATE-----/g;

/** Replaces each certificate in a text by one line that a reviewer can judge. One that cannot be parsed stays. */
export function withDescribedCertificates(text: string): string {
  return text.replace(PEM_CERTIFICATE, (pem) => describeCertificate(pem) ?? pem);
}

function describeCertificate(pem: string): string | null {
  try {
    const { subject = "", subjectAltName, validToDate, fingerprint256 } = new X509Certificate(pem);
    const names = (subjectAltName?.replace(/\bDNS:/g, "") ?? subject).replace(/\s*\n\s*/g, ", ");
    const expiry = validToDate.toISOString().slice(0, 10);
    return `<certificate for ${names}; expires ${expiry}; SHA-256 ${fingerprint256.replaceAll(":", "").slice(0, 16)}>`;
  } catch {
    return null;
  }
}
