// SPDX-License-Identifier: Apache-2.0
package dev.muster.leaking;

import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** {@link Orders} in a servlet container. */
@WebServlet("/*")
public final class OrdersServlet extends HttpServlet {
    private final Orders orders = new Orders();

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.getWriter().print(orders.answer(request.getRequestURI(), request.getQueryString()));
    }
}
