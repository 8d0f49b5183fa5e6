// Limits on the upkeep of the cluster's domain name and its certificate (docs/domain.md).

import { day, hour, minute, second } from './measures.ts';

export const domainLimits = {
  /** How often the leader checks the gateway that the name points at. If it stays down that long, the name moves. */
  domainCheckMs: 10 * second,
  /** How often a public name is compared with the router's address. */
  domainPublicCheckMs: 5 * minute,
  /** The wait after a failed update of the address. deSEC accepts two updates in two minutes. */
  domainRetryMs: 1 * minute,
  /** How often a name that resolved is looked up again through the machine's resolver. */
  domainLookupMs: 1 * hour,
  /** A name server that is silent for this long is ignored. */
  dnsQueryMs: 3 * second,
  nameServersMax: 4,
  /** How long the leader waits for the TXT record to appear. After that, the certificate authority decides. */
  acmeRecordWaitMs: 3 * minute,
  /** The nearest instance of an anycast name server may have a record before the others do. */
  acmeRecordSettleMs: 30 * second,
  /** The pause between two queries for the state of a record or an order. */
  domainPollMs: 1 * second,
  /** An order that is still pending after so many queries has failed. */
  acmePollsMax: 120,
  /** A request whose nonce is rejected this often has failed. */
  acmeNonceAttemptsMax: 20,
  /** Further orders wait. Let's Encrypt allows five failed validations an hour. */
  acmeOrdersPerHourMax: 5,
  /** The wait after a failed order doubles from the first to the second. */
  acmeRetryMs: 1 * minute,
  acmeRetryMsMax: 4 * hour,
  /** An alarm is sent this long before the certificate expires, or when a quarter of a shorter lifetime is left. */
  certificateAlarmMs: 10 * day,
  /** How long the leader holds a gateway's request for a new certificate. */
  certificateHoldMs: 20 * second,
  /** The wait after that request has succeeded, and after it has failed. */
  certificatePauseMs: 250,
  certificateRetryMs: 5 * second,
  /** `domain set` stops waiting for the certificate. The leader continues. */
  domainSetWaitMs: 10 * minute,
} as const;
