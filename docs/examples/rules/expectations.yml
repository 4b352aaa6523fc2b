---
# yaml-language-server: $schema=../../reference/expectations.schema.json
expectations:
  - name: the shop is public
    from: internet
    to: acme/web1
    service: tcp/80
    expect: reaches

  - name: the shop reaches its databases
    from: acme/web*
    to: network:db
    service: tcp/5432
    expect: reaches

  - name: nobody else reaches the databases
    from: [all, internet]
    except_from: [acme/web*, network:db]
    to: network:db
    expect: blocked
