# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Texts with planted secrets, harmless texts that resemble them, and strategies for awkward names."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.module_utils._host.redaction.outputs import Pseudonymiser
from hypothesis import strategies as st

CANARY = "Canary9x7Q"
JSON_KEYS = st.sampled_from(["name", "password", "tokens", "cookie", "secret", "id"])
PSEUDONYMISER = Pseudonymiser(b"a key")
_PIECES = ["password", "token", "Authorization", "sshpass -p ", "curl -u a:", "-----BEGIN PRIVATE KEY-----", "1x", *":= ,\"'\\{]é"]
AWKWARD_NAMES = st.lists(st.sampled_from(_PIECES), max_size=5).map("".join)
TEXTS_WITH_SECRETS = {
    "quagga password": f"hostname bgpd\npassword {CANARY}\nenable password {CANARY}\nlog stdout\n",
    "quagga encrypted": f"password 8 {CANARY}\nenable password 8 {CANARY}\n",
    "quagga neighbor": f" neighbor 203.0.113.1 remote-as 65001\n neighbor 203.0.113.1 password {CANARY}\n exit\n",
    "quagga neighbor with blanks": f" neighbor 203.0.113.1 password the {CANARY} word\n",
    "ospf": f" ip ospf message-digest-key 1 md5 {CANARY}\n ip ospf authentication-key {CANARY}\n",
    "key chain": f"key chain x\n key 1\n  key-string {CANARY}\n",
    "username": f"username admin password {CANARY}\n",
    "ini": f"[keystone]\nadmin_token = {CANARY}\nuser_password={CANARY}\nadmin_token: {CANARY}\n",
    "ini with blanks": f"password = my {CANARY} is long\n",
    "commented out": f"# password = {CANARY}\n;secret={CANARY}\n",
    "hocon": f'cluster.auth.keystone.admin_token = "{CANARY}"\ncluster {{ auth {{ keystone {{ user_password : {CANARY} }} }} }}\n',
    "mn-conf": f"agent.openstack.metadata.shared_secret : {CANARY}\n",
    "connection string": f'neutron_importer.connection_string = "jdbc:mysql://db:3306/neutron?user=n&password={CANARY}"\n',
    "tasks db": f'tasks_db_connection = "mysql://neutron:{CANARY}@db/neutron"\n',
    "jdbc": f"jdbc:mysql://db/neutron?user=neutron&password={CANARY}&ssl=true\n",
    "url": f"connecting to http://admin:{CANARY}@keystone:5000/v2.0 now\n",
    "web.xml": f"<param-name>keystone-admin_token</param-name>\n    <param-value>{CANARY}</param-value>\n",
    "web.xml apart": f"<context-param>\n<param-name>rest_api-password</param-name>\n\n<param-value>\n  {CANARY}\n</param-value>\n",
    "xml element": f"<password>{CANARY}</password><ns:secretKey>{CANARY}</ns:secretKey>\n",
    "xml attribute": f"<user name='x' password='{CANARY}' roles=\"a\"/>\n",
    "midonetrc": f"[cli]\nusername = admin\npassword = {CANARY}\n",
    "headers": f"GET / HTTP/1.0\r\nX-Auth-Token: {CANARY}\r\nAuthorization: Basic {CANARY}==\r\nCookie: a={CANARY}; b={CANARY}\r\n\r\n",
    "set-cookie": f"Set-Cookie: sessionId={CANARY}; Path=/; HttpOnly\r\n",
    "bearer in a log": f"12:01 DEBUG sending Bearer {CANARY}{CANARY} to api\n",
    "header in a log": f"12:02 WARN request failed: Authorization: Bearer {CANARY}, retrying\n",
    "json": f'{{"name": "x", "password": "{CANARY}", "n": 3, "adminToken":"{CANARY}"}}\n',
    "json number": '{"password": 4711471147, "name": "x"}\n',
    "json in a string": f'{{"body": "{{\\"password\\": \\"{CANARY}\\"}}"}}\n',
    "python": f"{{u'password': u'{CANARY}', 'x': 1}}\n",
    "yaml": f"options:\n    keystore: conf/.keystore\n    keystore_password: {CANARY}\n    truststore_password: '{CANARY}'\n",
    "ps -D": f"123 java -Djavax.net.ssl.keyStorePassword={CANARY} -Xmx1g -cp a.jar org.Main\n",
    "ps option": f"9 mysql --user x --password {CANARY} db\n9 tool --auth-token={CANARY} --secret {CANARY}\n",
    "environment": f"OS_PASSWORD={CANARY} OS_TOKEN={CANARY} PATH=/bin\nDB_PASS={CANARY} dbPass={CANARY}\n",
    "ss": f"ESTAB 0 0 10.0.0.1:179 10.0.0.2:4001 md5keys:10.0.0.2/32={CANARY},10.0.0.3={CANARY} cubic\n",
    "jaas": f'Server {{\n  o.a.z.DigestLoginModule required\n  user_super="{CANARY}"\n  password="{CANARY}";\n}};\n',
    "addauth": f"addauth digest super:{CANARY}\n",
    "ipsec": f'10.0.0.1 10.0.0.2 : PSK "{CANARY}"\n',
    "psk json": f'{{"psk": "{CANARY}"}}\n',
    "snmp": f"rocommunity {CANARY} 10.0.0.0/8\ncom2sec local localhost {CANARY}\nsnmp-server community {CANARY} RO\n",
    "fernet": f"value gAAAAAB{CANARY}{CANARY}{CANARY}== end\n",
    "jwt": f"id eyJhbGciOiJIUzI1NiJ9.eyJ{CANARY}{CANARY}.{CANARY} end\n",
    "private key": f"-----BEGIN RSA PRIVATE KEY-----\n{CANARY}\n{CANARY}ab\n-----END RSA PRIVATE KEY-----\nafter\n",
    "log at start": f'2015.07.01 INFO Loaded configuration: {{"user_password":"{CANARY}","port":8080}}\n',
    "log pair": f"DEBUG auth: user=admin, password={CANARY}, tenant=x\n",
    "short words": f"pwd={CANARY} pw={CANARY} creds={CANARY}\nauth-key: {CANARY}\n",
    "xml key and value": f'<add key="dbPassword" value="{CANARY}"/>\n',
    "yaml on the next line": f"password:\n    {CANARY}\n",
    "sentences": f"the password is {CANARY}\nlogin with token {CANARY} failed\npassword was changed to {CANARY}\n",
    "queries": f"GET /x?access_token={CANARY}&n=1\nhttps://h/x?X-Signature={CANARY}\n",
    "private key on a line": f"-----BEGIN PRIVATE KEY----- {CANARY} -----END PRIVATE KEY-----\n",
    "client tools": f"sshpass -p {CANARY} ssh h\ncurl -u admin:{CANARY} http://h\nIDENTIFIED BY '{CANARY}'\n",
}
HARMLESS_TEXTS = [
    "PasswordAuthentication no\nservice password-encryption\npassword-authentication no\n",
    "Neighbor        V         AS MsgRcvd MsgSent   TblVer  InQ OutQ  Up/Down State/PfxRcd\n203.0.113.1  4 65001 10 11 0 0 0 00:01:02 3\n",
    "tokens: 15\nrpc tokens=3 token_ttl=3600 token_count: 4 tokens_per_node: 5\n",
    "num_tokens: 256\npassword_file = /etc/x\nsecretary: Anna\nbypass = true\ncompass: north\npassive_interface: eth0\n",
    " cookie=0x0, duration=1.2s, table=0, n_packets=0\nCommunity: 65000:100 65000:200\n neighbor 10.0.0.1 send-community both\n",
    "set community 65000:1 additive\n",
    "INFO the password was changed\nWARN wrong password for user x\nno password\npassword:\npassword = \n",
    "password = ${?OS_PASSWORD}\nrequire_password = true\npassword: null\n",
    "2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq state UP mode DEFAULT group default qlen 1000\n",
    "http://keystone:5000/v2.0 user@host ssh://git@host/x fe80::1 12:34:56:78:9a:bc\n",
    "key = value\nkeys: 3\nprivate-address 10.0.0.1\nmd5sum d41d8cd98f00b204e9800998ecf8427e\n",
    "router bgp 65000\n bgp router-id 10.0.0.1\n network 10.0.0.0/24\n neighbor 10.0.0.1 remote-as 65001\n",
    "authorizer: AllowAllAuthorizer\nauthenticator: AllowAllAuthenticator\n",
    "zk_packets_received\t12\nBasic question about Digest\n",
    '### /routers/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001/routes basic\n["basic", "/bridges/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001"]',
    "### /routers/5a7d6f1e-33c2-4d0e-90a2-17d1e0000001/routes\n\u0130stanbul\n",
]


def shape_of(value: object) -> object:
    """Return a JSON value's keys and nesting, with None in place of every string and number."""
    if isinstance(value, dict):
        return {key: shape_of(inner) for key, inner in value.items()}
    return [shape_of(inner) for inner in value] if isinstance(value, list) else None
