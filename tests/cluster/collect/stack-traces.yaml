# What a container prints, entry by entry. Those with a `type` are stack traces, by default with the level error.
- text: level=info msg="listening"
- type: java.lang.IllegalStateException
  text: "Exception in thread \"main\" java.lang.IllegalStateException: no stock\n\tat shop.Cart.add(Cart.java:12)\n\tat shop.Main.main(Main.java:5)\nCaused by: java.io.IOException: closed\n\tat java.base/java.io.Reader.read(Unknown Source)\n\t... 2 more"
- type: shop.Cart$Full
  text: "2026-01-05 10:00:00.123 ERROR 1 --- [http-1] shop.Api : request failed\nshop.Cart$Full: 100 items\n\tat shop.Cart.add(Cart.java:12) ~[shop.jar:1.0]"
- type: java.lang.ArithmeticException
  text: "2026-01-05T10:00:00.123Z ERROR 1 --- [http-2] shop.Api : a blank line follows\n\njava.lang.ArithmeticException: / by zero\n\tat shop.Cart.share(Cart.java:40)\n"
- type: java.net.SocketTimeoutException
  level: warn
  text: "10:00:01.000 [main] WARN shop.Client - trying again\njava.net.SocketTimeoutException\n\tat shop.Client.get(Client.java:7)"
- type: java.sql.SQLException
  text: "java.sql.SQLException: bad query\nSELECT nothing\nFROM carts\n\tat shop.Store.find(Store.java:3)"
- text: '{"level":"info","msg":"between two stack traces"}'
- type: shop.errors.NotFound
  text: |-
    ERROR:root:lookup failed
    Traceback (most recent call last):
      File "/app/shop.py", line 3, in find
        return items[name]
               ~~~~~^^^^^^
    KeyError: 'tea'

    During handling of the above exception, another exception occurred:

    Traceback (most recent call last):
      File "/app/shop.py", line 5, in find
        raise NotFound(name)
    shop.errors.NotFound: tea
- type: KeyboardInterrupt
  text: |-
    Traceback (most recent call last):
      File "<string>", line 1, in <module>
    KeyboardInterrupt
- text: GET /cart 200
- type: ExceptionGroup
  text: |2-
      + Exception Group Traceback (most recent call last):
      |   File "<string>", line 1, in <module>
      | ExceptionGroup: tasks (1 sub-exception)
      +-+---------------- 1 ----------------
        | ValueError: 1
        +------------------------------------
- type: panic
  text: "panic: runtime error: invalid memory address or nil pointer dereference\n[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x47a1b2]\n\ngoroutine 18 [running]:\nexample.com/shop.(*Cart).Add(0x0, {0x4b2f10?, 0x3})\n\t/app/cart.go:12 +0x12\nmain.each[...](...)\n\t/app/main.go:9\ncreated by main.main in goroutine 1\n\t/app/main.go:20 +0x1a\nexit status 2"
- type: panic
  text: "2026/01/05 10:00:02 http: panic serving 10.0.0.7:5100: no cart\ngoroutine 7 [running]:\nnet/http.(*conn).serve.func1()\n\t/go/src/net/http/server.go:1947 +0xbe\npanic({0x63b2a0?, 0x6f1c40?})\n\t/go/src/runtime/panic.go:792 +0x132"
- type: TypeError
  text: |-
    /app/shop.js:2
    cart.items.push(1);
               ^

    TypeError: Cannot read properties of undefined (reading 'push')
        at Object.<anonymous> (/app/shop.js:2:12)
        at node:internal/main/run_main_module:33:47

    Node.js v24.1.0
- type: Error
  text: |-
    Error: connect ECONNREFUSED 10.0.0.9:5432
        at TCPConnectWrap.afterConnect [as oncomplete] (node:net:1637:16) {
      code: 'ECONNREFUSED'
    }
- type: RangeError
  text: |-
    checkout failed RangeError: too many
        at /app/shop.js:9:3
- type: System.InvalidOperationException
  text: |-
    Unhandled exception. System.InvalidOperationException: no stock
     ---> System.IO.IOException: closed
       at Shop.Store.Read(String name) in /app/Store.cs:line 8
       --- End of inner exception stack trace ---
       at Shop.Cart.Add() in /app/Cart.cs:line 12
    --- End of stack trace from previous location ---
       at Program.<Main>$(String[] args)
- type: System.TimeoutException
  text: |-
    fail: Shop.Api[1]
          The request failed.
          System.TimeoutException: too slow
             at Shop.Api.Get()
- text: " INFO aligned with one space"
- text: "  INFO aligned with two"
- text: ERROR without a stack trace
- text: "ValueError: without frames"
- text: cart.add(tea)
- text: the last line
