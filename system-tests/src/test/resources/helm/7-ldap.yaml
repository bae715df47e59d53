# Active Directory over LDAPS, with a search for the user and a client certificate.
ldap:
  enabled: true
  uri: ldaps://dc1.example.test:3269
  servers: [dc2.example.test]
  binddn: cn=mq,dc=example,dc=test
  bindpw: "tea #4 two"
  basedn: dc=example,dc=test
  uidField: sAMAccountName
  authorisationEnabled: true
  tls:
    enabled: true
    certificatesSecret: directory
    CAFilename: ca.crt
    certFilename: tls.crt
    certKeyFilename: tls.key
